# The user data installs the scripts of boot/ and a file with their settings. Every setting is a
# single-quoted Bash word, and the file is transferred in Base64, so user text is never evaluated.

locals {
  common_settings = {
    region            = [local.region]
    release_url       = [trimsuffix(var.release_url, "/")]
    seeds             = ["s3://${aws_s3_bucket.cluster.bucket}?region=${local.region}"]
    keyring_parameter = [aws_ssm_parameter.keyring.name]
    bucket            = [aws_s3_bucket.cluster.bucket]
    cluster           = [var.name]
    balancer_address  = [aws_network_interface.balancer.private_ip]
    http_port         = [trimspace(lookup(var.balancer_settings, "http-port", "80"))]
    notify            = [var.notify == null ? "" : var.notify]
  }

  # Error reports omit these values, such as those of API_TOKEN=VALUE, HEADER=VALUE and USER:HASH.
  backend_secrets = compact(flatten([
    regexall(
      "(?i)(?:key|token|secret|pass|auth)\\w*=(?:\"([^\"]{4,})|'([^']{4,})|([^\\s\"';&|<>()]{4,}))",
      "${var.install_command}\n${var.start_command}"
    ),
    [for option in var.serve_options : regexall("[=:][\\s\"]*([^\\s=:\"/][^=:\"]{5,})", option)],
  ]))

  settings = {
    balancer = merge(local.common_settings, {
      role                  = ["balancer"]
      replace_after_seconds = ["300"]
      secrets               = [lookup(var.balancer_settings, "notify", "")]
      backup_key            = [local.backup_key]
      private_subnet        = [aws_subnet.private.cidr_block]
      node_settings         = flatten([for key, value in var.balancer_settings : [key, value]])
    })
    backend = merge(local.common_settings, {
      role                  = ["backend"]
      secrets               = local.backend_secrets
      group_prefix          = [local.group_prefixes.backend]
      live_group_parameter  = [local.live_group_parameter]
      deployment_seconds    = [tostring(local.deployment_seconds)]
      app_version           = [var.app_version]
      port                  = [tostring(var.port)]
      install_command       = [var.install_command]
      start_command         = [var.start_command]
      replace_after_seconds = [tostring(var.replace_after_seconds)]
      serve_arguments = concat(
        [var.domain, tostring(var.port), "--health-check", var.health_check_path], var.serve_options
      )
    })
  }

  scripts = {
    balancer = ["common.sh", "provision.sh", "report.sh", "watchdog.sh", "balancer.sh", "certificates.sh"]
    backend  = ["common.sh", "provision.sh", "report.sh", "watchdog.sh", "backend.sh", "site.sh", "deployment.sh", "drain.sh"]
  }

  # Each setting becomes a Bash array. An array with one element also works as a plain variable.
  settings_files = {
    for role, settings in local.settings : role => join("", [
      for name, words in settings :
      "${name}=(${join(" ", [for word in words : "'${replace(word, "'", "'\\''")}'"])})\n"
    ])
  }

  # Comments are omitted, so that a reworded one replaces no machine. On Windows, both the variables
  # and a checkout of these scripts can contain CR LF.
  user_scripts = {
    for role, names in local.scripts : role => replace(templatefile("${path.module}/boot/user_data.tftpl", {
      role     = role
      settings = base64encode(replace(local.settings_files[role], "\r\n", "\n"))
      scripts  = { for name in names : name => replace(file("${path.module}/boot/${name}"), "/(?m)^ *#.*\\n/", "") }
    }), "\r\n", "\n")
  }

  # The compressed bytes differ between versions of OpenTofu (opentofu/opentofu#4496). The names of
  # the scaling groups therefore depend on the text, and not on the launch template's version.
  user_data = { for role, text in local.user_scripts : role => base64gzip(text) }

  # The limit applies to the compressed data before it is encoded in Base64.
  user_data_fits = { for role, text in local.user_data : role => length(text) * 3 / 4 <= 16384 }
}
