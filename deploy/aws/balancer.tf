# The Elastic IP and the backends' default route belong to this interface, which outlives the
# instance. A replacement therefore has the same public and private addresses.
resource "aws_network_interface" "balancer" {
  subnet_id         = aws_subnet.public.id
  security_groups   = [aws_security_group.node["balancer"].id]
  source_dest_check = false
  tags              = { Name = "${var.name}-balancer" }
}

resource "aws_eip" "balancer" {
  domain     = "vpc"
  tags       = { Name = "${var.name}-balancer" }
  depends_on = [aws_internet_gateway.cluster]
}

resource "aws_eip_association" "balancer" {
  allocation_id        = aws_eip.balancer.id
  network_interface_id = aws_network_interface.balancer.id
}

resource "aws_launch_template" "balancer" {
  # Another architecture replaces the template, and with it the image.
  name_prefix   = "${var.name}-balancer-${local.architectures[var.balancer_instance_type]}-"
  image_id      = data.aws_ami.debian["balancer"].id
  instance_type = var.balancer_instance_type
  key_name      = var.ssh_key_name
  user_data     = local.user_data["balancer"]

  iam_instance_profile {
    arn = aws_iam_instance_profile.node["balancer"].arn
  }

  network_interfaces {
    device_index          = 0
    network_interface_id  = aws_network_interface.balancer.id
    delete_on_termination = false
  }

  metadata_options {
    http_endpoint               = "enabled"
    http_tokens                 = "required"
    http_put_response_hop_limit = 1
    instance_metadata_tags      = "enabled"
  }

  block_device_mappings {
    device_name = data.aws_ami.debian["balancer"].root_device_name

    ebs {
      volume_type           = "gp3"
      volume_size           = 8
      encrypted             = true
      delete_on_termination = true
    }
  }

  lifecycle {
    # A new Debian image must not take the site offline.
    ignore_changes = [image_id]

    precondition {
      condition     = local.user_data_fits["balancer"]
      error_message = "The balancer's user data exceeds EC2's limit of 16 KB. Shorten balancer_settings."
    }
  }
}

# The group replaces a dead instance. Its name depends on everything that a running instance cannot
# change. Only one instance can use the interface, so the group is deleted before the next is created.
resource "aws_autoscaling_group" "balancer" {
  name_prefix = format("%s%.8s.", local.group_prefixes.balancer, sha256(jsonencode([
    aws_launch_template.balancer.id, local.user_scripts["balancer"], var.balancer_instance_type, var.ssh_key_name,
    aws_iam_instance_profile.node["balancer"].arn,
  ])))
  min_size                  = 1
  max_size                  = 1
  health_check_grace_period = 0
  wait_for_capacity_timeout = "${local.boot_seconds}s"

  # AWS rejects a subnet if the template names an interface.
  availability_zones = [aws_subnet.public.availability_zone]

  # AWS repeats a launch that fails because the previous instance still has the interface.
  ignore_failed_scaling_activities = true

  launch_template {
    id      = aws_launch_template.balancer.id
    version = aws_launch_template.balancer.latest_version
  }

  # A balancer that rejects a setting fails the apply, but keeps running.
  initial_lifecycle_hook {
    name                 = "launch"
    lifecycle_transition = "autoscaling:EC2_INSTANCE_LAUNCHING"
    heartbeat_timeout    = local.boot_seconds + 60
    default_result       = "CONTINUE"
  }

  tag {
    key                 = "Name"
    value               = "${var.name}-balancer"
    propagate_at_launch = true
  }

  # EC2 rejects the association while the instance is still starting.
  depends_on = [aws_eip_association.balancer]
}

resource "aws_route53_record" "site" {
  count   = var.route53_zone_id == false ? 0 : 1
  zone_id = var.route53_zone_id
  name    = var.domain
  type    = "A"
  ttl     = 300
  records = [aws_eip.balancer.public_ip]
}
