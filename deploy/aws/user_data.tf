# The user data installs the scripts of boot/ and a file with their settings. Every setting is a
# single-quoted Bash word, and the file is transferred in Base64, so user text is never evaluated.

locals {
  common_settings = {
    region            = [local.region]
    release_url       = [trimsuffix(var.release_url, "/")]
    seeds             = ["s3://${aws_s3_bucket.cluster.bucket}?region=${local.region}"]
    keyring_parameter = [aws_ssm_parameter.keyring.name]
  }

  settings = {
    balancer = merge(local.common_settings, {
      bucket         = [aws_s3_bucket.cluster.bucket]
      backup_key     = [local.backup_key]
      private_subnet = [aws_subnet.private.cidr_block]
      node_settings  = flatten([for key, value in var.balancer_settings : [key, value]])
    })
    backend = merge(local.common_settings, {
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
    balancer = ["common.sh", "balancer.sh", "certificates.sh"]
    backend  = ["common.sh", "backend.sh", "watchdog.sh"]
  }

  # Each setting becomes a Bash array. An array with one element also works as a plain variable.
  settings_files = {
    for role, settings in local.settings : role => join("", [
      for name, words in settings :
      "${name}=(${join(" ", [for word in words : "'${replace(word, "'", "'\\''")}'"])})\n"
    ])
  }

  user_data = {
    for role, names in local.scripts : role => templatefile("${path.module}/boot/user_data.tftpl", {
      role     = role
      settings = base64encode(local.settings_files[role])
      scripts  = { for name in names : name => file("${path.module}/boot/${name}") }
    })
  }

  # The user data is ASCII, so its length is its size in bytes.
  user_data_fits = { for role, text in local.user_data : role => length(text) <= 16384 }
}
