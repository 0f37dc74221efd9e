package io.omnisql.operator.reconcile.kubernetes;

import io.fabric8.kubernetes.api.model.StatusBuilder;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.omnisql.operator.dependent.desired.Names;
import java.util.List;
import java.util.stream.Stream;
import org.jboss.logging.Logger;

/**
 * Lets the API server validate the pod template of a StatefulSet. Kubernetes 1.33 stores an invalid one, and refuses only the new pod,
 * after the old one is gone. It does validate that of a Deployment, so the check is the dry run of one.
 */
final class PodTemplateCheck {
    private static final Logger LOG = Logger.getLogger(PodTemplateCheck.class);
    private static final String TEMPLATE = "spec.template.";

    private PodTemplateCheck() {}

    /** Throws a refusal that names the invalid fields, or the failure of the API server. */
    static void run(KubernetesClient client, StatefulSet set) {
        String name = set.getMetadata().getName();
        try {
            client.resource(deploymentOf(set)).dryRun().create();
        } catch (KubernetesClientException failure) {
            var refusal = FailureReport.lasting(failure);
            var invalid = invalidFields(failure);
            if (!invalid.isEmpty()) {
                throw new KubernetesClientException(new StatusBuilder(failure.getStatus())
                        .withMessage("the pods of StatefulSet %s would be invalid: %s"
                                .formatted(name, String.join("; ", invalid)))
                        .build());
            }
            // A quota or policy for Deployments says nothing about the StatefulSet.
            LOG.debugf("Dry run of a Deployment refused: name=%s cause=%s", name, refusal.message());
        }
    }

    private static List<String> invalidFields(KubernetesClientException failure) {
        return Stream.ofNullable(failure.getStatus())
                .flatMap(status -> Stream.ofNullable(status.getDetails()))
                .flatMap(details -> details.getCauses().stream())
                .filter(cause -> cause.getField() != null && cause.getField().startsWith(TEMPLATE))
                .map(cause -> cause.getField().substring(TEMPLATE.length()) + ": " + cause.getMessage())
                .toList();
    }

    private static Deployment deploymentOf(StatefulSet set) {
        return new DeploymentBuilder()
                .withNewMetadata()
                .withGenerateName(set.getMetadata().getName() + "-")
                .withNamespace(set.getMetadata().getNamespace())
                .endMetadata()
                .withNewSpec()
                .withSelector(set.getSpec().getSelector())
                .withNewTemplateLike(set.getSpec().getTemplate())
                .editSpec()
                .addNewVolume()
                .withName(Names.VOLUME)
                .withNewPersistentVolumeClaim(Names.VOLUME, false)
                .endVolume()
                .endSpec()
                .endTemplate()
                .endSpec()
                .build();
    }
}
