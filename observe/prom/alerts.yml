# Prometheus alert rules for package prom with the default namespace; see docs/operate/monitoring.md.
# Use one Prometheus job for each cluster.
groups:
  - name: troupe
    rules:
      - alert: TroupeNoQuorum
        expr: max by (job) (troupe_quorum) == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "No node of {{ $labels.job }} reaches a majority of the voters, so the game stands still."
          description: Start the voters with their data directories. If their disks are lost, follow "Recovering from a lost quorum" in docs/incidents/recovery.md.
      # A node that is cut off sees only itself, so the nodes with a quorum decide, if there are any.
      - alert: TroupeVoterMissing
        expr: max by (job, voter) ((troupe_voter_voting and on (job, instance, node) troupe_quorum == 1) or (troupe_voter_voting unless on (job) troupe_quorum == 1)) == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "Voter {{ $labels.voter }} of {{ $labels.job }} is down or does not vote."
          description: Start it with its usual flags and its data directory. If its disk is lost, follow "Replacing a voter" in docs/operate/voters.md. Do not stop another voter.
      - alert: TroupeTwoVoters
        expr: max by (job) (count by (job, instance, node) (troupe_voter_voting and on (job, instance, node) troupe_quorum == 1)) == 2
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }} has only two voters. The game stops if either stops."
          description: Add a third voter with "troupe voters add".
      - alert: TroupeNodeNotReady
        expr: troupe_ready == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "Node {{ $labels.node }} is not ready."
          description: The body of the node's health check names the cause.
      # The second part selects the jobs of this library. The alert itself keeps a job selected while all its nodes are down.
      - alert: TroupeNodeDown
        expr: up == 0 and on (job) (max_over_time(troupe_ready[1h]) or count_over_time(ALERTS{alertname="TroupeNodeDown",alertstate="firing"}[1h]))
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "Prometheus cannot scrape {{ $labels.instance }}."
          description: Check whether the process runs, and read its last log lines.
      # With service discovery, a deleted or pending pod has no series "up".
      - alert: TroupeClusterAbsent
        expr: count by (job) (count_over_time(troupe_ready[1d])) unless on (job) up
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "Prometheus finds no node of {{ $labels.job }}."
          description: Check the pods and the service discovery. The alert ends a day after the last scrape.
      - alert: TroupeCertificateExpiresSoon
        expr: troupe_certificate_expiry_timestamp_seconds - time() < 14 * 86400 >= 2 * 86400
        labels: {severity: warning}
        annotations:
          summary: "The certificate of {{ $labels.node }} ({{ $labels.use }}) expires in {{ $value | humanizeDuration }}."
          description: See "Renewing certificates" in docs/operate/certificates.md. For clients, replace the files of -tls-cert and -tls-key.
      - alert: TroupeCertificateExpires
        expr: troupe_certificate_expiry_timestamp_seconds - time() < 2 * 86400
        labels: {severity: critical}
        annotations:
          summary: "The certificate of {{ $labels.node }} ({{ $labels.use }}) expires within 2 days, or has expired. The node cannot serve without it."
          description: See "Renewing certificates" in docs/operate/certificates.md. For clients, replace the files of -tls-cert and -tls-key.
      - alert: TroupeVoterDiskLow
        expr: troupe_disk_state > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The disk of voter {{ $labels.node }} is low or full."
          description: Free disk space. See "A voter's disk is full" in docs/incidents/nodes.md.
      - alert: TroupeVoterDiskSlow
        expr: troupe_disk_write_seconds > 0.3
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The disk of voter {{ $labels.node }} is slow, which delays activations and leases."
          description: Put the data directory on a dedicated disk.
      - alert: TroupeHandlerPanics
        expr: sum by (job, kind) (increase(troupe_panics_total[10m])) > 0
        labels: {severity: warning}
        annotations:
          summary: "Handlers of kind {{ $labels.kind }} panic. The actors restart and keep running."
          description: Find the stack trace in the log, and fix the handler.
      - alert: TroupeActivationsFail
        expr: sum by (job, kind) (increase(troupe_activation_errors_total[2m])) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "OnActivate of kind {{ $labels.kind }} fails."
          description: Check the database. The log has the error.
      - alert: TroupeMessagesDropped
        expr: sum by (job, kind, reason) (increase(troupe_drops_total{reason=~"full|expired|poison"}[2m])) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Messages to kind {{ $labels.kind }} are dropped with the reason {{ $labels.reason }}."
          description: For full and expired, move blocking work to Go or shard the actor. For poison, fix the panic.
      - alert: TroupeSlowHandlers
        expr: histogram_quantile(0.99, sum by (job, kind, le) (rate(troupe_turn_seconds_bucket[5m]))) > 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Handlers of kind {{ $labels.kind }} take more than 1 s (p99)."
          description: Move blocking work to Go, or check the database.
      - alert: TroupeMailboxesWait
        expr: histogram_quantile(0.99, sum by (job, kind, le) (rate(troupe_mailbox_age_seconds_bucket[5m]))) > 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Messages to kind {{ $labels.kind }} wait more than 1 s in the mailbox (p99)."
          description: If the handlers are fast, the CPUs are saturated, so add nodes.
      - alert: TroupeUnsavedChanges
        expr: troupe_orm_oldest_unsaved_seconds > 30
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has changes that it cannot save. A crash would lose them."
          description: Check the database. Do not restart the node.
      - alert: TroupeSaveRefused
        expr: increase(troupe_orm_refused_total[10m]) > 0
        labels: {severity: critical}
        annotations:
          summary: "An actor on {{ $labels.instance }} cannot be saved."
          description: See "A document cannot be saved" in docs/reference/persistence.md.
      - alert: TroupeTransactionInDoubt
        expr: troupe_transactions_in_doubt_seconds > 30
        labels: {severity: critical}
        annotations:
          summary: "An actor on {{ $labels.node }} is blocked until the database tells the outcome of a transaction."
          description: Check the database. See docs/reference/transactions.md.
      - alert: TroupeDurableMessagesStuck
        expr: max by (job) (troupe_queue_oldest_seconds) > 300
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A durable message in {{ $labels.job }} has waited for more than 5 minutes."
          description: The console's queue page names the receiver and the cause.
      - alert: TroupeDeadLetters
        expr: sum by (job) (troupe_queue_dead) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Dead letters in {{ $labels.job }} wait for an operator."
          description: See "Retry or discard dead letters" in docs/operate/queue.md.
      - alert: TroupeJobStopped
        expr: sum by (job) (troupe_jobs_open{state=~"paused|waiting|incomplete"}) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "A job in {{ $labels.job }} is paused, waiting or has failed actors."
          description: Run "troupe job list". See "Failures" in docs/reference/jobs.md.
      - alert: TroupeClientRequestsFail
        expr: sum by (job) (rate(troupe_gate_requests_total{code!~"0|1|1002|1003"}[5m])) / sum by (job) (rate(troupe_gate_requests_total[5m])) > 0.01
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "More than 1 % of the client requests in {{ $labels.job }} fail. The game's own errors and denied requests do not count."
          description: The dashboard shows the methods and codes. Code 1001 means overload, so add nodes.
