# One game server. The scaler runs a copy of this job for each server, and stops the one that it
# has drained. See docs/deploying.md.
variable "image" {
  description = "The image of `make image`, as the clients can pull it"
  type        = string
}

locals {
  repository = regex_replace(var.image, ":[^:/]+$", "")
  tag        = local.repository == var.image ? "latest" : regex_replace(var.image, "^.*:", "")
}

job "hokmd-server" {
  namespace = "hokmd"
  type      = "batch"

  # The image is built for this architecture only.
  constraint {
    attribute = "${attr.cpu.arch}"
    value     = "amd64"
  }

  parameterized {
    payload       = "forbidden"
    meta_required = ["name", "cluster", "join"]
    meta_optional = ["version", "options"]
  }

  # The default. In a rollout, the scaler sets another tag.
  meta {
    version = local.tag
  }

  group "server" {
    # The scaler replaces a server that has ended, under a new name. It also adds
    # `disconnect { replace = false }`, which Nomad before 1.8 would refuse here.
    restart {
      attempts = 0
      mode     = "fail"
    }
    reschedule {
      attempts  = 0
      unlimited = false
    }

    network {
      port "gossip" {}
      port "link" {}
      port "admin" {}
    }

    task "hokmd" {
      driver       = "docker"
      user         = "10001:10001"
      kill_timeout = "75s"

      config {
        image           = "${local.repository}:${NOMAD_META_version}"
        args            = ["--mode", "server"]
        network_mode    = "host"
        readonly_rootfs = true
        cap_drop        = ["all"]
        security_opt    = ["no-new-privileges"]
      }

      env {
        HOKMD_NAME     = "${NOMAD_META_name}"
        HOKMD_MACHINE  = "${node.unique.id}"
        HOKMD_CLUSTER  = "${NOMAD_META_cluster}"
        HOKMD_JOIN     = "${NOMAD_META_join}"
        HOKMD_GOSSIP   = "${NOMAD_ADDR_gossip}"
        HOKMD_LINK     = "${NOMAD_ADDR_link}"
        HOKMD_ADMIN    = "127.0.0.1:${NOMAD_PORT_admin}"
        HOKMD_KEY_FILE = "/secrets/keys/cluster.key"
      }

      # Further variables from the scaler, as in "A=1 B=2".
      template {
        data        = "{{ env \"NOMAD_META_options\" | replaceAll \" \" \"\\n\" }}\n"
        destination = "local/options.env"
        env         = true
      }

      # Each client is a zone, so that a room's copy lives on another machine.
      template {
        data        = "HOKMD_ZONE={{ env \"node.unique.id\" | printf \"%.8s\" }}"
        destination = "local/zone.env"
        env         = true
      }

      # The node can't write to this folder. So `hokmd keys remove` is refused while the variable, from
      # which new nodes get their key, lacks the key in use.
      template {
        data          = "{{ with nomadVar \"nomad/jobs\" }}{{ .key }}{{ end }}"
        destination   = "secrets/keys/cluster.key"
        perms         = "400"
        uid           = 10001
        gid           = 10001
        change_mode   = "signal"
        change_signal = "SIGHUP"
      }

      resources {
        cpu    = 250
        memory = 256
      }
    }
  }
}
