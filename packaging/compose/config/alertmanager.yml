# The receivers. ../setup/run fills in the variables of .env, and adds the suite's route and inhibit rules.
# ../../examples/alertmanager.yml has receivers for mail, PagerDuty, Slack and Telegram.
route:
  receiver: ticket    # for the alerts of your own rules
  group_by: [alertname]
  routes:
    # To send some of the suite's alerts elsewhere, put your routes here: see "Route the alerts" in alerts/README.md.
    # Begin of the entries of sentinel-rules. Its next patch replaces them.
    # End of the entries of sentinel-rules.
    - matchers: ['alertname="Watchdog"']
      receiver: heartbeat
      group_wait: 0s
      group_interval: 50s
      repeat_interval: 1m
    # `setup test` sends this alert to both receivers.
    - {matchers: ['alertname="TestNotification"'], receiver: page, group_by: ["..."], group_wait: 0s, continue: true}
    - {matchers: ['alertname="TestNotification"'], receiver: ticket, group_by: ["..."], group_wait: 0s}

receivers:
  - name: page
    webhook_configs: [{url: "${PAGE_URL}"}]
  - name: ticket
    webhook_configs: [{url: "${TICKET_URL}"}]
  - name: heartbeat
    # With the rules for Thanos: a service that notifies you when these requests stop.
    # webhook_configs: [{url: "${HEARTBEAT_URL}", send_resolved: false}]
