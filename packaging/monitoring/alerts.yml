# Alerts for Scrimp LB, for `rule_files` of Prometheus. README.md lists them.
#
# critical is for whoever is on call: users notice it, or soon will. warning is for the day. A node
# that gives no answer is known by its job, `scrimplb` as in prometheus.yml.
groups:
  - name: scrimplb
    rules:
      - alert: ScrimplbDown
        expr: up{job="scrimplb"} == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} does not answer."
          description: >-
            The node is down, or cannot be asked: `systemctl status scrimplb` on its host. A proxy
            goes on with its last configuration meanwhile; users notice once backends change.

      - alert: ScrimplbSiteDown
        expr: scrimplb_sites{state="down"} > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "Sites that are down at {{ $labels.instance }}: {{ $value }}."
          description: >-
            Their users get an error. `scrimplb status` on that node names them, each with its cause
            and what to do. Planned maintenance does not count.

      - alert: ScrimplbMachineOffline
        expr: scrimplb_machines_offline > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Machines that are offline, seen by {{ $labels.instance }}: {{ $value }}."
          description: >-
            They went without leaving the cluster. `scrimplb members` names them: start them, or run
            `scrimplb force-leave` for those that are gone for good.

      - alert: ScrimplbApplicationUnserved
        expr: scrimplb_applications{state="unserved"} > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Applications without a backend at {{ $labels.instance }}: {{ $value }}."
          description: >-
            Their users get an error. On that balancer `scrimplb status` names them, and `scrimplb
            explain APPLICATION` says why each of its backends gets no traffic. Planned maintenance
            does not count.

      - alert: ScrimplbApplicationFailingOpen
        expr: scrimplb_applications{state="failing-open"} > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "Applications without a healthy backend at {{ $labels.instance }}: {{ $value }}."
          description: >-
            All of their backends are unhealthy, so all get traffic. `scrimplb explain
            APPLICATION` has what the health checks say. Check shared dependencies first, such as a
            database.

      - alert: ScrimplbApplicationHalfGone
        expr: >-
          (scrimplb_application_upstreams_in_rotation > 0)
          < 0.5 * sum without (state) (scrimplb_application_upstreams)
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.application }} lacks most of its backends at {{ $labels.instance }}."
          description: >-
            Those that are left may not bear its load. `scrimplb explain {{ $labels.application }}`
            says what became of the others: health, maintenance, or a drain that nobody ended.

      - alert: ScrimplbRolloutFailing
        expr: scrimplb_rollout_failing == 1
        for: 3m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot bring its configuration to the proxy."
          description: >-
            The proxy serves the last good one, without the backends that came or went since.
            `scrimplb status` has what its check or its reload said.

      - alert: ScrimplbRolloutStuck
        expr: >-
          scrimplb_rollout_revisions_behind > 0 and scrimplb_rollout_pinned == 0
          and time() - scrimplb_rollout_last_success_timestamp_seconds > 300
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The proxy of {{ $labels.instance }} is {{ $value }} changes behind."
          description: >-
            The cluster changed, and no rollout has ended for five minutes. `scrimplb status` says
            what it waits for: a command that hangs, or workers of earlier reloads that do not end.

      - alert: ScrimplbRolloutPinned
        expr: scrimplb_rollout_pinned == 1
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has been kept at an old configuration for an hour."
          description: >-
            Somebody went back by `scrimplb config rollback`, and no change of the cluster reaches
            the proxy since. `scrimplb config diff` shows what waits; `scrimplb config unpin` ends it.

      - alert: ScrimplbApplicationLeftOut
        expr: scrimplb_rollout_left_out_applications > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Applications that the proxy of {{ $labels.instance }} refuses: {{ $value }}."
          description: >-
            They are left out, so that the others are served. `scrimplb status` names them, with the
            proxy's words; the remedy is in what their backends announce.

      - alert: ScrimplbOldWorkers
        expr: scrimplb_proxy_old_workers > 16
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "Workers of earlier reloads that live on at {{ $labels.instance }}: {{ $value }}."
          description: >-
            Each is a copy of the proxy with connections that do not end, and reloads are put off for
            them. Limit their lifetime with `worker_shutdown_timeout` in nginx.conf.

      - alert: ScrimplbCertificateEnds
        # A week before the end, or in the last sixth of a shorter life.
        expr: >-
          scrimplb_certificate_not_after_timestamp_seconds - time() < 7 * 86400
          unless 6 * (scrimplb_certificate_not_after_timestamp_seconds - time())
          > scrimplb_certificate_not_after_timestamp_seconds
          - scrimplb_certificate_not_before_timestamp_seconds
        for: 1h
        labels: {severity: critical}
        annotations:
          summary: "Certificate {{ $labels.certificate }} expires in {{ $value | humanizeDuration }}."
          description: >-
            Clients refuse it then. Its renewal has failed again and again: see `scrimplb status`, or the
            log of your ACME client. A balancer loads new files automatically.

      - alert: ScrimplbNoBalancer
        expr: scrimplb_members{role="load-balancer", state="alive"} == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} sees no load balancer."
          description: >-
            Balancers that do not see it give it no traffic. If they are up, the network between is
            not: gossip needs UDP and TCP, in both directions.

      - alert: ScrimplbClusterDivided
        expr: >-
          max by (job, role) (min_over_time(scrimplb_members{state="alive"}[5m]))
          > min by (job, role) (max_over_time(scrimplb_members{state="alive"}[5m]))
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The nodes do not agree on how many there are of role {{ $labels.role }}."
          description: >-
            The cluster has fallen apart. Compare `scrimplb members` of a few nodes: who is missing
            on one side is cut off by the network, or has another key, label or list of networks.

      - alert: ScrimplbGossipUnreadable
        expr: >-
          sum by (instance, job) (rate(scrimplb_gossip_unreadable_total{
          reason=~"not-encrypted|undecryptable|label-mismatch"}[5m])) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} receives gossip with another key or label."
          description: >-
            A node that is set up for another cluster, or a key that was taken out too early.
            `scrimplb events` has its address, and what it lacks.

      - alert: ScrimplbGossipDeaf
        expr: scrimplb_gossip_health_score > 2
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} misses answers from other members."
          description: >-
            Its probes time out, so it detects failures late. Mostly its machine has no
            processor time left, or its network drops UDP.

      - alert: ScrimplbSeedsStale
        expr: time() - scrimplb_seeds_published_timestamp_seconds > 900
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} does not get its address published."
          description: >-
            Members lose nothing, but new nodes may not find their way in. `scrimplb status` has what
            the store of the seeds says: a matter of rights mostly, or of the network.

      # A counter that begins with 1 does not increase: errors of the start are told by its age.
      - alert: ScrimplbErrors
        expr: >-
          increase(scrimplb_events_total{severity="error"}[15m]) > 0
          or scrimplb_events_total{severity="error"} > 0
          and on (instance, job) time() - process_start_time_seconds < 900
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has logged an error."
          description: "An error needs attention. `scrimplb events` shows it."

      - alert: ScrimplbDegraded
        expr: scrimplb_warnings > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has had warnings for half an hour."
          description: "`scrimplb status` on that node says why, a sentence for each reason."
