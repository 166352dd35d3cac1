#cloud-config
# A balancer with nginx, on Debian 12 or 13 in EC2. Change the repository's address, the region and
# the bucket. The instance's role needs ../aws-s3/balancer-policy.json. README.md
# describes the preparations.
packages: [awscli, curl]
runcmd:
  - |
    set -eu
    export DEBIAN_FRONTEND=noninteractive
    curl -fsSL --retry 5 https://packages.example.com/scrimplb.sources \
      -o /etc/apt/sources.list.d/scrimplb.sources
    apt-get update
    apt-get install -y -o DPkg::Lock::Timeout=300 scrimplb-nginx
    # The package made this file. Writing into it keeps its owner and mode.
    aws ssm get-parameter --region eu-west-1 --name /scrimplb/keyring --with-decryption \
      --query Parameter.Value --output text >/etc/scrimplb/keyring.json
    # Exit status 3 means that the node keeps trying, for example until it can reach the bucket.
    scrimplb setup balancer --proxy nginx --seeds 's3://my-seeds?region=eu-west-1' \
      --allow-pending || [ $? = 3 ]
