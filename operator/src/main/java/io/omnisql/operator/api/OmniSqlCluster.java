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

/** The custom resource for one replicated database. */
@Group(OmniSqlCluster.GROUP)
@Version("v1alpha1")
@ShortNames("osc")
@Categories({"all", "omnisql"})
@AdditionalPrinterColumn(name = "Ready", jsonPath = ".status.ready", type = AdditionalPrinterColumn.Type.STRING)
@AdditionalPrinterColumn(name = "Leader", jsonPath = ".status.leader", type = AdditionalPrinterColumn.Type.STRING)
@AdditionalPrinterColumn(
        name = "Config",
        jsonPath = ".status.configurationId",
        type = AdditionalPrinterColumn.Type.INTEGER)
@AdditionalPrinterColumn(name = "Version", jsonPath = ".status.version", type = AdditionalPrinterColumn.Type.STRING)
@AdditionalPrinterColumn(name = "Phase", jsonPath = ".status.phase", type = AdditionalPrinterColumn.Type.STRING)
@AdditionalPrinterColumn(
        name = "Storage",
        jsonPath = ".spec.storage.size",
        priority = 1,
        type = AdditionalPrinterColumn.Type.STRING)
@AdditionalPrinterColumn(
        name = "Age",
        jsonPath = ".metadata.creationTimestamp",
        type = AdditionalPrinterColumn.Type.DATE)
@ValidationRule(
        value = "size(self.metadata.name) <= 40 && self.metadata.name.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')",
        message =
                "the name becomes a part of host names: at most 40 characters, lowercase letters, digits and '-', with a letter first")
@ValidationRule(
        value = "oldSelf.hasValue() || !self.metadata.name.matches('-(ro|rw|readers|peers)$')",
        optionalOldSelf = true,
        message =
                "a name must not end in -ro, -rw, -readers or -peers: another cluster's objects could have the same names")
@ValidationRule(
        value =
                "!has(oldSelf.status) || !has(oldSelf.status.conditions) || !oldSelf.status.conditions.exists(c, c.type == 'Initialized' && c.status == 'True') || (has(self.spec.storage.storageClassName) == has(oldSelf.spec.storage.storageClassName) && (!has(self.spec.storage.storageClassName) || self.spec.storage.storageClassName == oldSelf.spec.storage.storageClassName))",
        message = "storageClassName cannot be changed any more: the volumes have data")
@ValidationRule(
        value =
                "!has(self.spec.bootstrap) || !has(oldSelf.status) || !has(oldSelf.status.conditions) || !oldSelf.status.conditions.exists(c, c.type == 'Initialized' && c.status == 'True') || (has(oldSelf.spec.bootstrap) && (self.spec.bootstrap == oldSelf.spec.bootstrap || (has(self.spec.bootstrap.fromImport) && has(oldSelf.spec.bootstrap.fromImport) && !oldSelf.status.conditions.exists(c, c.type == 'Imported' && c.status == 'True'))))",
        message =
                "bootstrap can only be removed now, because the cluster has its data: restore or import into a new cluster")
@ValidationRule(
        value =
                "type(self.spec.storage.size) == int || !quantity(self.spec.storage.size).isLessThan(quantity(oldSelf.spec.storage.size)) || (has(oldSelf.status) && has(oldSelf.status.conditions) && oldSelf.status.conditions.exists(c, c.type == 'VolumesReady' && c.reason in ['NoVolumes', 'Resizing', 'ExpansionRefused', 'ExpansionFailed']))",
        message =
                "storage can only grow, unless the condition VolumesReady says that the volumes did not get their size")
@ValidationRule(
        value = "(has(oldSelf.status) && has(oldSelf.status.postgresql)) || " + OmniSqlCluster.KEEPS_MAJOR,
        message =
                "the major version of PostgreSQL cannot be changed until the operator reports it in status.postgresql: after the bootstrap, or the promotion of a standby cluster")
@ValidationRule(
        value = "!has(oldSelf.status) || !has(oldSelf.status.postgresql) || " + OmniSqlCluster.KEEPS_MAJOR + " || "
                + OmniSqlCluster.MAJOR + " >= oldSelf.status.postgresql.oldestVersion",
        message = "the major version of PostgreSQL can be set back only until the first write after an upgrade")
public final class OmniSqlCluster extends CustomResource<OmniSqlClusterSpec, OmniSqlClusterStatus>
        implements Namespaced {
    /** API group, and prefix of the labels and annotations that the operator defines. */
    public static final String GROUP = "omnisql.io";

    /** The major version in the spec, for validation rules. */
    static final String MAJOR =
            "(has(self.spec.postgresql.version) ? int(self.spec.postgresql.version.find('^[0-9]+')) : 17)";

    static final String KEEPS_MAJOR = MAJOR
            + " == (has(oldSelf.spec.postgresql.version) ? int(oldSelf.spec.postgresql.version.find('^[0-9]+')) : 17)";

    private static final long serialVersionUID = 1L;

    /** The desired state. */
    @Override
    @Required
    public OmniSqlClusterSpec getSpec() {
        return super.getSpec();
    }
}
