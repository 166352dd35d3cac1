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

resource "aws_instance" "balancer" {
  ami                         = data.aws_ami.debian["balancer"].id
  instance_type               = var.balancer_instance_type
  iam_instance_profile        = aws_iam_instance_profile.node["balancer"].name
  key_name                    = var.ssh_key_name
  user_data                   = local.user_data["balancer"]
  user_data_replace_on_change = true
  tags                        = { Name = "${var.name}-balancer" }

  primary_network_interface {
    network_interface_id = aws_network_interface.balancer.id
  }

  metadata_options {
    http_endpoint               = "enabled"
    http_tokens                 = "required"
    http_put_response_hop_limit = 1
  }

  root_block_device {
    volume_type = "gp3"
    volume_size = 8
    encrypted   = true
  }

  # EC2 rejects the association while the instance is still starting.
  depends_on = [aws_eip_association.balancer]

  lifecycle {
    # A new Debian image must not take the site offline. The interface owns source_dest_check,
    # and the instance's default value would turn NAT off.
    ignore_changes = [ami, source_dest_check]

    precondition {
      condition     = local.user_data_fits["balancer"]
      error_message = "The balancer's user data exceeds EC2's limit of 16 KB. Shorten balancer_settings."
    }
  }
}

resource "aws_route53_record" "site" {
  count   = var.route53_zone_id == null ? 0 : 1
  zone_id = var.route53_zone_id
  name    = var.domain
  type    = "A"
  ttl     = 300
  records = [aws_eip.balancer.public_ip]
}
