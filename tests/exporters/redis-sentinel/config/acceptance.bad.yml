# acceptance.bad.yml:3:54: accept_data_loss: not a time such as 2026-03-01T12:00:00Z: 'yes'
deployments:
  - {name: a, sentinels: 10.0.0.1, accept_data_loss: yes}
