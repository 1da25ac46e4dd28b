# acceptance.bad.yml:4:23: accept_data_loss: not a time such as 2026-03-01T12:00:00Z: 'true'
clusters:
  - members: [{host: 10.0.0.1}]
    accept_data_loss: true
