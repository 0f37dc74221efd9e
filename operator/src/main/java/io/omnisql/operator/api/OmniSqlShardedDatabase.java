package io.omnisql.operator.api;

import io.fabric8.crd.generator.annotation.AdditionalPrinterColumn;
import io.fabric8.generator.annotation.Required;
import io.fabric8.generator.annotation.ValidationRule;
import io.fabric8.kubernetes.api.model.Namespaced;
import io.fabric8.kubernetes.client.CustomResource;
import io.fabric8.kubernetes.model.annotation.Categories;
import io.fabric8.kubernetes.model.annotation.Group;
import io.fabric8.kubernetes.model.annotation.ShortNames;
import io.fabric8.kubernetes.model.annotation.Version;

/** The custom resource for a database whose rows are spread over several clusters, its groups, behind routers. */
@Group(OmniSqlCluster.GROUP)
@Version("v1alpha1")
@ShortNames("osd")
@Categories({"all", "omnisql"})
@AdditionalPrinterColumn(name = "Groups", jsonPath = ".status.readyGroups", type = AdditionalPrinterColumn.Type.STRING)
@AdditionalPrinterColumn(
        name = "Routers",
        jsonPath = ".status.readyRouters",
        type = AdditionalPrinterColumn.Type.STRING)
@AdditionalPrinterColumn(name = "Phase", jsonPath = ".status.phase", type = AdditionalPrinterColumn.Type.STRING)
@AdditionalPrinterColumn(
        name = "Message",
        jsonPath = ".status.conditions[?(@.type==\"Ready\")].message",
        priority = 1,
        type = AdditionalPrinterColumn.Type.STRING)
@AdditionalPrinterColumn(
        name = "Age",
        jsonPath = ".metadata.creationTimestamp",
        type = AdditionalPrinterColumn.Type.DATE)
@ValidationRule(
        value = "size(self.metadata.name) <= 36 && self.metadata.name.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')",
        message =
                "the name becomes a part of host names: at most 36 characters, lowercase letters, digits and '-', with a letter first")
@ValidationRule(
        value = "!self.metadata.name.matches('-(ro|rw|readers|peers|g[0-9]+)$')",
        message =
                "a name must not end in -ro, -rw, -readers, -peers or -gNUMBER: the objects of a cluster could have the same names")
@ValidationRule(
        value =
                "!has(oldSelf.status) || !has(oldSelf.status.groups) || oldSelf.status.groups.all(g, g.stage == 'Starting') || (has(self.spec.template.storage.storageClassName) == has(oldSelf.spec.template.storage.storageClassName) && (!has(self.spec.template.storage.storageClassName) || self.spec.template.storage.storageClassName == oldSelf.spec.template.storage.storageClassName))",
        message = "storageClassName cannot be changed any more: the volumes have data")
@ValidationRule(
        value =
                "type(self.spec.template.storage.size) == int || !quantity(self.spec.template.storage.size).isLessThan(quantity(oldSelf.spec.template.storage.size)) || (has(oldSelf.status) && has(oldSelf.status.conditions) && oldSelf.status.conditions.exists(c, c.type == 'Reconciled' && c.status == 'False'))",
        message = "storage can only grow, unless the condition Reconciled reports a refusal")
@ValidationRule(
        value = "!has(self.spec.firstGroup) || self.spec.firstGroup != self.metadata.name",
        message = "the database needs another name than firstGroup: both have a Service and Secrets of their name")
public final class OmniSqlShardedDatabase
        extends CustomResource<OmniSqlShardedDatabaseSpec, OmniSqlShardedDatabaseStatus> implements Namespaced {
    private static final long serialVersionUID = 1L;

    /** The desired state. */
    @Override
    @Required
    public OmniSqlShardedDatabaseSpec getSpec() {
        return super.getSpec();
    }
}
