# Add this to the configuration of Nomad's clients. Each volume belongs on exactly one client, best
# on three different ones, and its folder must be owned by 10001:10001.
client {
  # On all clients. The default of 30s would cut a drain short.
  max_kill_timeout = "75s"

  host_volume "hokmd-scaler" {
    path = "/srv/hokmd/scaler"
  }
  host_volume "hokmd-balancer[0]" {
    path = "/srv/hokmd/balancer-0"
  }
  host_volume "hokmd-balancer[1]" {
    path = "/srv/hokmd/balancer-1"
  }
}
