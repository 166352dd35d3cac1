# The files are those of the Debian packages: packaging/build gives their folder as `staged`, and the
# version as `commit_version`.
%global __os_install_post %{nil}
%global _build_id_links none
# Only those who use lexicon need Python.
%global __requires_exclude_from /scrimplb-lexicon$
%global units /usr/lib/systemd/system

Name: scrimplb
Version: %{commit_version}
Release: 1
Summary: Cheap load balancer that gossips: daemon and command line
License: MIT
Requires: libidn2, findutils
Requires(post): systemd
Recommends: ca-certificates

%description
Backends announce their applications by gossip, and a balancer turns that into
the configuration of its proxy. Every node runs this package. A balancer also
needs scrimplb-nginx.

%package nginx
Summary: Cheap load balancer that gossips: what nginx needs for it
BuildArch: noarch
Requires: nginx, scrimplb = %{version}-%{release}
Recommends: nginx-mod-stream

%description nginx
Two includes in the configuration of nginx, and the units of the helper that
checks and activates what the daemon generates.

%install
cp -a "%{staged}/scrimplb/." "%{staged}/scrimplb-nginx/." "%{buildroot}"
cd "%{buildroot}"
[ ! -d lib ] || cp -a lib usr
mv usr/share/zsh/vendor-completions usr/share/zsh/site-functions
mkdir usr/share/nginx
mv etc/nginx/modules-enabled usr/share/nginx/modules
rm -rf DEBIAN lib usr/share/lintian usr/share/doc/scrimplb-nginx usr/lib/scrimplb/nginx-module

%post
systemd-sysusers scrimplb.conf
systemd-tmpfiles --create scrimplb.conf || :
keyring=/etc/scrimplb/keyring.json
if [ ! -e $keyring ] && [ ! -L $keyring ]; then
    scrimplb keygen --output $keyring >/dev/null && chown scrimplb:scrimplb $keyring
fi
systemctl enable --quiet scrimplb-boot || :
[ -d /run/systemd/system ] || exit 0
systemctl daemon-reload
# The running node still serves the sites of a file that this version cannot read.
if systemctl is-active --quiet scrimplb && ! scrimplb validate /etc/scrimplb/scrimp.json >/dev/null; then
    echo "scrimplb: the node was not restarted, because the new version rejects this file." \
        "Correct the file before the next reboot, then run: systemctl try-restart 'scrimplb*.service'" >&2
    exit 1
fi
# The warnings name each folder that the new version closes, and how to keep it open.
scrimplb validate /etc/scrimplb/scrimp.json 2>/dev/null | sed -n 's/^warning:/scrimplb: &/p' >&2
systemctl try-restart scrimplb-containers || :
if systemctl is-active --quiet scrimplb; then
    # A node that stops in order would take its applications out of service.
    systemctl kill --kill-who=main --signal=KILL scrimplb || :
    systemctl restart scrimplb || :
fi

%preun
[ $1 = 0 ] || exit 0
systemctl disable --now --quiet scrimplb scrimplb-boot scrimplb-containers scrimplb-tunnel || :
[ ! -e /etc/scrimplb/tunnel.key ] || ip route flush protocol 171 || :
rm -f /run/scrimplb-tunnel.json

%post nginx
if [ -d /run/systemd/system ]; then
    systemctl daemon-reload
    # A running helper would keep the privileges of the old unit.
    systemctl try-restart scrimplb-activate.service || :
fi
[ $1 != 1 ] || echo "Next: scrimplb setup balancer"

%preun nginx
[ $1 != 0 ] || systemctl disable --now --quiet scrimplb-activate.socket || :

%postun nginx
[ ! -d /run/systemd/system ] || systemctl daemon-reload || :

%files
%dir /etc/scrimplb
%dir /etc/scrimplb/applications.d
%dir /etc/scrimplb/traefik
%config(noreplace) /etc/scrimplb/scrimp.json
%dir /etc/needrestart
%dir /etc/needrestart/conf.d
%config(noreplace) /etc/needrestart/conf.d/scrimplb-tunnel.conf
%ghost %attr(644, root, root) /etc/scrimplb/release-url
/usr/bin/scrimplb
/usr/lib/scrimplb
/usr/lib/sysusers.d/scrimplb.conf
/usr/lib/tmpfiles.d/scrimplb.conf
%{units}/scrimplb.service
%{units}/scrimplb.service.d
%{units}/scrimplb-boot.service
%{units}/scrimplb-conntrack.service
%{units}/scrimplb-containers.service
%{units}/scrimplb-tunnel.service
/usr/share/bash-completion/completions/scrimplb
/usr/share/fish/vendor_completions.d/scrimplb.fish
/usr/share/zsh/site-functions/_scrimplb
%doc /usr/share/doc/scrimplb
%doc /usr/share/man/man?/*

%files nginx
%config(noreplace) /etc/nginx/conf.d/scrimplb.conf
/usr/share/nginx/modules/zz-scrimplb.conf
%ghost /usr/share/nginx/modules/90-scrimplb.conf
%dir /var/lib/scrimplb-nginx
%{units}/scrimplb-activate.*
%dir %{units}/nginx.service.d
%{units}/nginx.service.d/50-scrimplb.conf
