# Somebody with psql, as an application in the cluster.
apiVersion: v1
kind: ConfigMap
metadata:
  name: load
data:
  write.sh: |
    # One row after the other, none twice: whose outcome is unknown is not repeated.
    [ -z "$KEEP_CONNECTION" ] || exec bash /load/session.sh $1
    row=0
    last=$(date +%s%3N)
    while [ ! -e /tmp/end ]; do
      row=$((row + 1))
      echo "try $1-$row"
      if psql -q -v ON_ERROR_STOP=1 -c "INSERT INTO written (what) VALUES ('$1-$row')" 2>/tmp/e$1; then
        now=$(date +%s%3N)
        echo "ok $1-$row"
        echo "gap $((now - last))"
        last=$now
      else
        sed 's/^/failed /' /tmp/e$1
      fi
      [ -z "$THINK_SECONDS" ] || sleep "$THINK_SECONDS"
    done
    echo "ended $1"
  session.sh: |
    # The same in one connection. Every second writer uses transaction blocks. An error ends psql, and the writer connects again.
    trap '' PIPE
    row=0
    last=$(date +%s%3N)
    while [ ! -e /tmp/end ]; do
      coproc psql -q -v ON_ERROR_STOP=1 -v VERBOSITY=verbose 2>/tmp/e$1
      exec 3>&"${COPROC[1]}" 4<&"${COPROC[0]}"
      while [ ! -e /tmp/end ]; do
        row=$((row + 1))
        echo "try $1-$row"
        sql="INSERT INTO written (what) VALUES ('$1-$row');"
        [ $(($1 % 2)) = 1 ] || sql="BEGIN; $sql COMMIT;"
        printf '%s\n\\echo done\n' "$sql" >&3
        read -r <&4 || { echo "failed row $1-$row"; sed 's/^/failed /' /tmp/e$1; break; }
        now=$(date +%s%3N)
        echo "ok $1-$row"
        echo "gap $((now - last))"
        last=$now
        sleep 0.02
      done
      printf '\\q\n' >&3 2>/dev/null
      wait
    done
    echo "ended $1"
---
apiVersion: v1
kind: Pod
metadata:
  name: psql
spec:
  automountServiceAccountToken: false
  terminationGracePeriodSeconds: 1
  securityContext: {runAsNonRoot: true, runAsUser: 10001, seccompProfile: {type: RuntimeDefault}}
  containers:
    - name: psql
      image: localhost/omnisql/postgres:dev
      imagePullPolicy: IfNotPresent
      command: [sleep, infinity]
      env:
        - {name: PGHOST, value: orders}
        - {name: PGUSER, value: app}
        - {name: PGDATABASE, value: omnisql}
        - {name: PGCONNECT_TIMEOUT, value: "5"}
        # Who shows another certificate than one of the cluster's authority is no node.
        - {name: PGSSLMODE, value: verify-full}
        - {name: PGSSLROOTCERT, value: /etc/omnisql/ca.crt}
        - name: URI
          valueFrom: {secretKeyRef: {name: orders-app, key: uri}}
        - name: PGPASSWORD
          valueFrom: {secretKeyRef: {name: orders-app, key: password}}
      securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
      volumeMounts:
        - {name: load, mountPath: /load}
        - {name: tmp, mountPath: /tmp}
        - {name: authority, mountPath: /etc/omnisql, readOnly: true}
  volumes:
    - name: load
      configMap: {name: load}
    - name: tmp
      emptyDir: {}
    - name: authority
      secret:
        secretName: orders-app
        items: [{key: ca.crt, path: ca.crt}]
