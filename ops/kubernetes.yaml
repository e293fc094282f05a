# Three nodes on Kubernetes 1.32 or later: see docs/containers.md. They read their configuration from the Secret `boxoffice`.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: boxoffice
spec:
  serviceName: boxoffice-nodes
  replicas: 3
  # Pod boxoffice-1 is node 1.
  ordinals:
    start: 1
  # No node is ready without a quorum, so pods that waited for each other would never start. Updates still go one by one.
  podManagementPolicy: Parallel
  minReadySeconds: 10
  selector:
    matchLabels: {app.kubernetes.io/name: boxoffice}
  template:
    metadata:
      labels: {app.kubernetes.io/name: boxoffice}
    spec:
      # Otherwise the Service `boxoffice` sets BOXOFFICE_PORT and more, and a node refuses variables that it does not know.
      enableServiceLinks: false
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 40
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {app.kubernetes.io/name: boxoffice}
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: topology.kubernetes.io/zone
                labelSelector:
                  matchLabels: {app.kubernetes.io/name: boxoffice}
      containers:
        - name: boxoffice
          image: registry.example.net/boxoffice:0.2.0
          # A pod whose node was replaced finds its new number in the Secret, and there `serve` finds its invitation.
          command:
            - sh
            - -ec
            - |
              successor=/etc/boxoffice/$POD.json
              if [ -s "$successor" ]; then BOXOFFICE_NODE=$(grep -o '"node": *[0-9]*' "$successor" | tr -dc 0-9); fi
              exec boxoffice serve
          env:
            - name: POD
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
            - name: BOXOFFICE_NODE
              valueFrom:
                fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}
          ports:
            - {name: http, containerPort: 7480}
            - {name: probes, containerPort: 7490}
            - {name: peer, containerPort: 7580}
          # A rolling update waits for this probe: the node has caught up, and can sell. It has a week, because a restart cannot help a
          # node that waits for the bootstrap, a quorum or its replacement.
          startupProbe:
            httpGet: {path: /readyz, port: probes}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 302400
          # From then on, it gets traffic while it can read, so that the shop stays up without a quorum.
          readinessProbe:
            httpGet: {path: /readyz/reads, port: probes}
            periodSeconds: 2
            timeoutSeconds: 2
          livenessProbe:
            httpGet: {path: /healthz, port: probes}
            timeoutSeconds: 3
            failureThreshold: 6
          # Time for the Service to stop sending requests.
          lifecycle:
            preStop:
              sleep: {seconds: 5}
          resources:
            requests: {cpu: "2", memory: 4Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: config, mountPath: /etc/boxoffice, readOnly: true}
            - {name: data, mountPath: /var/lib/boxoffice}
      volumes:
        - name: config
          secret: {secretName: boxoffice, defaultMode: 288} # 0440
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 50Gi}
---
# The names under which the nodes find each other. They must resolve before any pod is ready.
apiVersion: v1
kind: Service
metadata:
  name: boxoffice-nodes
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: boxoffice}
  ports:
    - {name: http, port: 7480}
    - {name: probes, port: 7490}
    - {name: peer, port: 7580}
---
# For your Ingress or Gateway.
apiVersion: v1
kind: Service
metadata:
  name: boxoffice
spec:
  selector: {app.kubernetes.io/name: boxoffice}
  ports:
    - {name: http, port: 80, targetPort: http}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: boxoffice
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: boxoffice}
---
# Any address in `limits.proxies` may name any client, so other pods must not reach the nodes. The kubelet's probes always pass.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: boxoffice
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/name: boxoffice}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels: {app.kubernetes.io/name: boxoffice}
    # Name the namespace of your ingress controller. One on the host's network needs an ipBlock instead.
    - from:
        - namespaceSelector:
            matchLabels: {kubernetes.io/metadata.name: ingress}
      ports: [{port: 7480}]
    # Name the namespace of your Prometheus.
    - from:
        - namespaceSelector:
            matchLabels: {kubernetes.io/metadata.name: monitoring}
      ports: [{port: 7490}]
