# A public subnet for the balancer and a private subnet for the backends. Both are in one
# availability zone, because AWS charges for traffic between zones.

data "aws_ec2_instance_type_offerings" "used" {
  for_each      = toset([var.balancer_instance_type, var.backend_instance_types[0]])
  location_type = "availability-zone"

  filter {
    name   = "instance-type"
    values = [each.key]
  }
}

resource "aws_vpc" "cluster" {
  cidr_block           = var.vpc_cidr
  enable_dns_hostnames = true
  tags                 = { Name = var.name }
}

resource "aws_subnet" "public" {
  vpc_id     = aws_vpc.cluster.id
  cidr_block = cidrsubnet(var.vpc_cidr, 4, 0)
  availability_zone = sort(setintersection([
    for offerings in data.aws_ec2_instance_type_offerings.used : offerings.locations
  ]...))[0]
  tags = { Name = "${var.name}-public" }

  lifecycle {
    # A zone that offers the instance types later must not move the cluster.
    ignore_changes = [availability_zone]
  }
}

resource "aws_subnet" "private" {
  vpc_id            = aws_vpc.cluster.id
  cidr_block        = cidrsubnet(var.vpc_cidr, 4, 1)
  availability_zone = aws_subnet.public.availability_zone
  tags              = { Name = "${var.name}-private" }
}

resource "aws_internet_gateway" "cluster" {
  vpc_id = aws_vpc.cluster.id
  tags   = { Name = var.name }
}

resource "aws_route_table" "public" {
  vpc_id = aws_vpc.cluster.id
  tags   = { Name = "${var.name}-public" }
}

resource "aws_route_table" "private" {
  vpc_id = aws_vpc.cluster.id
  tags   = { Name = "${var.name}-private" }
}

resource "aws_route" "internet" {
  route_table_id         = aws_route_table.public.id
  destination_cidr_block = "0.0.0.0/0"
  gateway_id             = aws_internet_gateway.cluster.id
}

resource "aws_route" "nat" {
  route_table_id         = aws_route_table.private.id
  destination_cidr_block = "0.0.0.0/0"
  network_interface_id   = aws_network_interface.balancer.id
}

resource "aws_route_table_association" "public" {
  subnet_id      = aws_subnet.public.id
  route_table_id = aws_route_table.public.id
}

resource "aws_route_table_association" "private" {
  subnet_id      = aws_subnet.private.id
  route_table_id = aws_route_table.private.id
}

# The backends' S3 traffic bypasses the balancer.
resource "aws_vpc_endpoint" "s3" {
  vpc_id          = aws_vpc.cluster.id
  service_name    = "com.amazonaws.${local.region}.s3"
  route_table_ids = [aws_route_table.private.id]
  tags            = { Name = "${var.name}-s3" }
}
