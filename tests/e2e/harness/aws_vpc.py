"""The module's VPC as network namespaces. The test's own namespace is the Internet. Only the
balancer's address is translated to a public one, and the private subnet's default route leads to
the balancer."""

import ipaddress
from typing import Any

from .aws_account import ELASTIC_IP, FIXTURES, INTERNET, AccountCase
from .machines.network import Network
from .machines.systemd import SystemdMachine
from .process import run

_GATEWAY = "203.0.113.1"
_METADATA = "169.254.169.254"


class Vpc:
    """The router of a VPC with these two subnets."""

    def __init__(self, case: AccountCase, public: str, private: str, balancer: str) -> None:
        self.subnets = {"public": ipaddress.IPv4Network(public),
                        "private": ipaddress.IPv4Network(private)}
        self._case = case
        self.router = Network.create()
        case.addCleanup(self.router.close)
        run("sh", "-ec", f"""
            ip link add vpc type veth peer name internet netns {self.router.path}
            ip address add {INTERNET}/24 dev vpc
            ip link set vpc up""")
        for name, subnet in self.subnets.items():
            self.router.run("sh", "-ec", f"""
                ip link add {name} up type bridge
                ip address add {subnet[1]}/{subnet.prefixlen} dev {name}
                sysctl -q net.ipv4.conf.{name}.rp_filter=0
                ip route add {subnet} dev {name} table 100""")
        self.router.run("sh", "-ec", f"""
            ip address add {_GATEWAY}/24 dev internet
            ip address add {ELASTIC_IP}/24 dev internet
            ip link set internet up
            sysctl -q net.ipv4.ip_forward=1 net.ipv4.conf.all.rp_filter=0
            ip route add default via {balancer} table 100
            ip rule add iif private table 100
            nft 'table ip vpc {{
                chain to_balancer {{
                    type nat hook prerouting priority dstnat
                    iifname != "private" ip daddr {ELASTIC_IP} dnat to {balancer}
                }}
                chain metadata {{ type nat hook prerouting priority dstnat; }}
                chain backends {{ type filter hook forward priority filter; }}
                chain from_balancer {{
                    type nat hook postrouting priority srcnat
                    ip saddr {balancer} oifname != "private" snat to {ELASTIC_IP}
                }}
            }}'""")

    def route_metadata(self, address: str, server: str) -> None:
        """The server must listen in the router."""
        self.router.run("nft", f"insert rule ip vpc metadata ip saddr {address} "
                               f"ip daddr {_METADATA} tcp dport 80 dnat to {server}")

    def filter_backends(self, rules: list[dict[str, Any]]) -> None:
        """Applies a security group's rules for the connections from the balancer."""
        lines = ["oifname != private accept", "ct state established,related accept",
                 *("{IpProtocol} dport {FromPort}-{ToPort} accept".format(**each)
                   for each in rules), "iifname public drop"]
        added = "; ".join(f"add rule ip vpc backends {line}" for line in lines)
        self.router.run("nft", f"flush chain ip vpc backends; {added}")

    def add_instance(self, name: str, subnet_name: str, address: str,
                     files: dict[str, str]) -> SystemdMachine:
        """Returns an instance that is off, and whose new disk contains `files`."""
        subnet, host = self.subnets[subnet_name], "ip-" + address.replace(".", "-")
        identity = {"etc/hostname": f"{host}\n", "etc/machine-id": "",
                    "etc/hosts": f"127.0.0.1 localhost\n127.0.1.1 {host}\n",
                    "etc/resolv.conf": f"nameserver {INTERNET}\n"}
        with self.router.enter():
            instance = SystemdMachine(
                name, self._case.folder / name, f"{address}/{subnet.prefixlen}", FIXTURES / "root",
                files=identity | files, megabytes=None, cpus=2, bridge=subnet_name,
                gateway=str(subnet[1]))
        self._case.addCleanup(instance.close)
        return instance
