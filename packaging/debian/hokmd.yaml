# The configuration of hokmd's service. An option that is not named here has its default.
# `man hokmd.yaml` lists all options. After a change, run: sudo hokmd check && sudo systemctl restart hokmd

state-dir: /var/lib/hokmd
audit-log: /var/lib/hokmd/audit.log
policy: /etc/hokmd/policy.yaml

# The scaler only reports what it would do, until you set this to false.
dry-run: true
