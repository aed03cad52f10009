# Where Prometheus sends its alerts.
- targets: ['alertmanager:9093']
