# promtool test rules alerts_test.yml: a cluster that is well raises nothing, and each alert comes
# from what it is for, not before its time.
rule_files: [alerts.yml]
evaluation_interval: 1m

tests:
  # lb1 and b1 see one more backend each minute, b1 a minute later. An error of long ago, and packets
  # that could not be read then, are history.
  - name: a cluster that is well and grows
    interval: 1m
    input_series:
      - {series: 'up{job="scrimplb", instance="lb1"}', values: '1x120'}
      - {series: 'process_start_time_seconds{instance="lb1"}', values: '-9000x120'}
      - {series: 'scrimplb_warnings{instance="lb1"}', values: '0x120'}
      - {series: 'scrimplb_events_total{instance="lb1", severity="error"}', values: '1x120'}
      - {series: 'scrimplb_sites{instance="lb1", state="up"}', values: '2x120'}
      - {series: 'scrimplb_sites{instance="lb1", state="down"}', values: '0x120'}
      - {series: 'scrimplb_sites{instance="lb1", state="maintenance"}', values: '1x120'}
      - {series: 'scrimplb_machines_offline{instance="lb1"}', values: '0x120'}
      - {series: 'scrimplb_applications{instance="lb1", state="served"}', values: '2x120'}
      - {series: 'scrimplb_applications{instance="lb1", state="unserved"}', values: '0x120'}
      - {series: 'scrimplb_applications{instance="lb1", state="maintenance"}', values: '1x120'}
      - {series: 'scrimplb_applications{instance="lb1", state="failing-open"}', values: '0x120'}
      - {series: 'scrimplb_application_upstreams{instance="lb1", application="shop", state="healthy"}', values: '3x120'}
      - {series: 'scrimplb_application_upstreams{instance="lb1", application="shop", state="maintenance"}', values: '1x120'}
      - {series: 'scrimplb_application_upstreams_in_rotation{instance="lb1", application="shop"}', values: '3x120'}
      - {series: 'scrimplb_rollout_failing{instance="lb1"}', values: '0x120'}
      - {series: 'scrimplb_rollout_pinned{instance="lb1"}', values: '0x120'}
      - {series: 'scrimplb_rollout_revisions_behind{instance="lb1"}', values: '1x120'}
      - {series: 'scrimplb_rollout_last_success_timestamp_seconds{instance="lb1"}', values: '0+60x120'}
      - {series: 'scrimplb_rollout_left_out_applications{instance="lb1"}', values: '0x120'}
      - {series: 'scrimplb_proxy_old_workers{instance="lb1"}', values: '4x120'}
      - {series: 'scrimplb_certificate_not_after_timestamp_seconds{instance="lb1", certificate="shop"}', values: '7776000x120'}
      - {series: 'scrimplb_members{instance="lb1", role="load-balancer", state="alive"}', values: '1x120'}
      - {series: 'scrimplb_members{instance="b1", role="load-balancer", state="alive"}', values: '1x120'}
      - {series: 'scrimplb_members{instance="lb1", role="backend", state="alive"}', values: '1+1x120'}
      - {series: 'scrimplb_members{instance="b1", role="backend", state="alive"}', values: '1 1+1x120'}
      - {series: 'scrimplb_gossip_unreadable_total{instance="lb1", reason="undecryptable"}', values: '7x120'}
      - {series: 'scrimplb_gossip_health_score{instance="lb1"}', values: '1x120'}
      - {series: 'scrimplb_seeds_published_timestamp_seconds{instance="lb1"}', values: '0+60x120'}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 30m}
      - {expr: ALERTS, eval_time: 120m}

  - name: a machine that died with the only backend of a site
    interval: 1m
    input_series:
      - {series: 'scrimplb_sites{instance="lb1", state="down"}', values: '1x30'}
      - {series: 'scrimplb_machines_offline{instance="lb1"}', values: '1x30'}
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 1m}
      - expr: group by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples:
          - {labels: '{alertname="ScrimplbSiteDown"}', value: 1}
      - expr: group by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="ScrimplbSiteDown"}', value: 1}
          - {labels: '{alertname="ScrimplbMachineOffline"}', value: 1}

  - name: traffic that has nowhere to go
    interval: 1m
    input_series:
      - {series: 'scrimplb_applications{instance="lb1", state="unserved"}', values: '1x30'}
      - {series: 'scrimplb_applications{instance="lb1", state="failing-open"}', values: '2x30'}
      - {series: 'scrimplb_application_upstreams{instance="lb1", application="shop", state="healthy"}', values: '1x30'}
      - {series: 'scrimplb_application_upstreams{instance="lb1", application="shop", state="unhealthy"}', values: '2x30'}
      - {series: 'scrimplb_application_upstreams_in_rotation{instance="lb1", application="shop"}', values: '1x30'}
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 0m}
      - expr: group by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples:
          - {labels: '{alertname="ScrimplbApplicationUnserved"}', value: 1}
          - {labels: '{alertname="ScrimplbApplicationFailingOpen"}', value: 1}
    alert_rule_test:
      - {alertname: ScrimplbApplicationHalfGone, eval_time: 14m}
      - alertname: ScrimplbApplicationHalfGone
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: warning, instance: lb1, application: shop}
            exp_annotations:
              summary: shop lacks most of its backends at lb1.
              description: >-
                Those that are left may not bear its load. `scrimplb explain shop` says what became of
                the others: health, maintenance, or a drain that nobody ended.

  - name: a proxy that does not get its configuration
    interval: 1m
    input_series:
      - {series: 'scrimplb_rollout_failing{instance="lb1"}', values: '1x90'}
      - {series: 'scrimplb_rollout_revisions_behind{instance="lb1"}', values: '3x90'}
      - {series: 'scrimplb_rollout_pinned{instance="lb1"}', values: '0x90'}
      - {series: 'scrimplb_rollout_last_success_timestamp_seconds{instance="lb1"}', values: '0x90'}
      - {series: 'scrimplb_rollout_left_out_applications{instance="lb1"}', values: '1x90'}
      - {series: 'scrimplb_proxy_old_workers{instance="lb1"}', values: '17x90'}
      # Whoever is kept back lags behind for a reason.
      - {series: 'scrimplb_rollout_revisions_behind{instance="lb2"}', values: '3x90'}
      - {series: 'scrimplb_rollout_pinned{instance="lb2"}', values: '1x90'}
      - {series: 'scrimplb_rollout_last_success_timestamp_seconds{instance="lb2"}', values: '0x90'}
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 2m}
      - expr: group by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 7m
        exp_samples:
          - {labels: '{alertname="ScrimplbRolloutFailing", instance="lb1"}', value: 1}
          - {labels: '{alertname="ScrimplbRolloutStuck", instance="lb1"}', value: 1}
          - {labels: '{alertname="ScrimplbApplicationLeftOut", instance="lb1"}', value: 1}
      - expr: group by (alertname, instance) (ALERTS{alertstate="firing", severity="warning"})
        eval_time: 60m
        exp_samples:
          - {labels: '{alertname="ScrimplbApplicationLeftOut", instance="lb1"}', value: 1}
          - {labels: '{alertname="ScrimplbOldWorkers", instance="lb1"}', value: 1}
          - {labels: '{alertname="ScrimplbRolloutPinned", instance="lb2"}', value: 1}

  - name: a certificate that nobody renews
    interval: 1m
    input_series:
      - {series: 'scrimplb_certificate_not_after_timestamp_seconds{instance="lb1", certificate="shop"}', values: '262800x60'}
    alert_rule_test:
      - {alertname: ScrimplbCertificateEnds, eval_time: 59m}
      - alertname: ScrimplbCertificateEnds
        eval_time: 60m
        exp_alerts:
          - exp_labels: {severity: critical, instance: lb1, certificate: shop}
            exp_annotations:
              summary: Certificate shop expires in 3d 0h 0m 0s.
              description: >-
                Clients refuse it then. Its renewal has failed again and again: see `scrimplb status`, or the
                log of your ACME client. A balancer loads new files automatically.

  # b2 is alone from the tenth minute on; lb1 and b1 miss it.
  - name: a cluster that falls apart
    interval: 1m
    input_series:
      - {series: 'scrimplb_members{instance="lb1", role="load-balancer", state="alive"}', values: '1x30'}
      - {series: 'scrimplb_members{instance="b2", role="load-balancer", state="alive"}', values: '1x9 0x20'}
      - {series: 'scrimplb_members{instance="lb1", role="backend", state="alive"}', values: '2x9 1x20'}
      - {series: 'scrimplb_members{instance="b2", role="backend", state="alive"}', values: '2x9 1x20'}
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 11m}
      - expr: group by (alertname, instance, role) (ALERTS{alertstate="firing"})
        eval_time: 17m
        exp_samples:
          - {labels: '{alertname="ScrimplbNoBalancer", instance="b2", role="load-balancer"}', value: 1}
          - {labels: '{alertname="ScrimplbClusterDivided", role="load-balancer"}', value: 1}

  - name: gossip that is not understood, a node that is deaf, seeds that are old
    interval: 1m
    input_series:
      - {series: 'scrimplb_gossip_unreadable_total{instance="lb1", reason="not-encrypted"}', values: '0+30x30'}
      - {series: 'scrimplb_gossip_unreadable_total{instance="b1", reason="truncated"}', values: '0+30x30'}
      - {series: 'scrimplb_gossip_health_score{instance="lb1"}', values: '7x30'}
      - {series: 'scrimplb_seeds_published_timestamp_seconds{instance="lb1"}', values: '0x30'}
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 9m}
      - expr: group by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 21m
        exp_samples:
          - {labels: '{alertname="ScrimplbGossipUnreadable", instance="lb1"}', value: 1}
          - {labels: '{alertname="ScrimplbGossipDeaf", instance="lb1"}', value: 1}
          - {labels: '{alertname="ScrimplbSeedsStale", instance="lb1"}', value: 1}

  # lb2 logs its error before anybody has asked it for the first time.
  - name: nodes that are down, unwell, or have logged an error
    interval: 1m
    input_series:
      - {series: 'up{job="scrimplb", instance="b1"}', values: '0x60'}
      - {series: 'scrimplb_warnings{instance="lb1"}', values: '2x60'}
      - {series: 'scrimplb_events_total{instance="lb1", severity="error"}', values: '0x9 1x50'}
      - {series: 'scrimplb_events_total{instance="lb2", severity="error"}', values: '1x60'}
      - {series: 'process_start_time_seconds{instance="lb2"}', values: '0x60'}
    promql_expr_test:
      - expr: group by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 1m
        exp_samples:
          - {labels: '{alertname="ScrimplbErrors", instance="lb2"}', value: 1}
      - expr: group by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 16m
        exp_samples:
          - {labels: '{alertname="ScrimplbDown", instance="b1"}', value: 1}
          - {labels: '{alertname="ScrimplbErrors", instance="lb1"}', value: 1}
      - expr: group by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples:
          - {labels: '{alertname="ScrimplbDown", instance="b1"}', value: 1}
          - {labels: '{alertname="ScrimplbDegraded", instance="lb1"}', value: 1}
