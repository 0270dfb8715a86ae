# What the scaler may do. Stopping a job needs submit-job, which also allows running any job:
# that is why hokmd has a namespace of its own.
namespace "hokmd" {
  capabilities = ["list-jobs", "dispatch-job", "submit-job"]
}
