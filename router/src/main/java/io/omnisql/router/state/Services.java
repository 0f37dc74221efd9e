package io.omnisql.router.state;

import io.micrometer.core.instrument.MeterRegistry;
import io.omnisql.router.cancel.Cancellations;
import io.omnisql.router.catalog.Catalog;
import io.omnisql.router.change.Membership;
import io.omnisql.router.change.Ranges;
import io.omnisql.router.engine.Engine;
import io.omnisql.router.notify.Notifications;

/** What all sessions of a router use. */
public record Services(
        Catalog catalog,
        Engine engine,
        Ranges ranges,
        Membership membership,
        Cancellations cancellations,
        Notifications notifications,
        MeterRegistry metrics) {}
