"""What the verbs should do to a machine's files, as the manual describes it. The oracle uses these
rules and never asks the program under test. This module does no I/O."""

from .sites import GUARDS, Files, Options, Site, family, keys_at, twin_of

TWIN_KEYS = GUARDS | {"rate-limit"}
"""`set` also gives these keys to a site's twin."""
RELAXING_KEYS = {"satisfy", "skip-auth-preflight"}
"""They weaken other guards, so `set` may reject them."""
LOGINS = {"basic-auth", "forward-auth"}
WHOLE_SITE_KEYS = {"client-ca", "weight", "label", "health-check", "www", "redirects",
                   "application-host", "strip-prefix", "proxy-protocol", "tls-passthrough"}
"""A path within an application cannot have these keys."""


def is_valid(files: Files) -> bool:
    def is_valid_site(site: Site, options: Options) -> bool:
        if site.parent:
            return not (options.keys() & WHOLE_SITE_KEYS
                        or files[site.parent].keys() & {"client-ca", "strip-prefix"})
        if "client-ca" in options and (site.path or site.is_plain):
            return False
        return "strip-prefix" not in options or bool(site.path)

    return all(is_valid_site(site, options) for site, options in files.items())


def served_twin(files: Files, site: Site) -> Site | None:
    twin = twin_of(site)
    return twin if twin and twin.application in files else None


def after_serve(files: Files, site: Site, options: Options, in_force: Files) -> Files:
    """`serve` replaces all options, including those of the site's paths. It keeps the access rules
    of `in_force`, except for those that would relax a typed guard."""
    keys = GUARDS if options.keys() & (LOGINS | {"allow"}) else GUARDS | RELAXING_KEYS
    kept = {each: {key: value for key, value in in_force.get(each, {}).items() if key in keys}
            for each in family(site)}
    return ({each: others for each, others in files.items() if each not in kept}
            | {each: rules for each, rules in kept.items() if rules}
            | {site: kept[site] | options})


def after_set(files: Files, site: Site, key: str, value: str, names_port: bool) -> Files:
    """Unless a scheme or port was typed, a twin receives a key that it lacks, and follows a login
    that both sites share. The samples have one value for each login."""
    sites = [site]
    twin = served_twin(files, site)
    if twin and not names_port and key in TWIN_KEYS:
        if key not in keys_at(files, twin) or key in LOGINS & keys_at(files, site):
            sites.append(twin)
    return files | {each: files.get(each, {}) | {key: value} for each in sites}


def can_unset(files: Files, site: Site, key: str) -> bool:
    """A path cannot remove a key that it only inherits."""
    return key in files.get(site, {}) or key not in keys_at(files, site)


def after_unset(files: Files, site: Site, key: str) -> Files:
    options = {each: value for each, value in files.get(site, {}).items() if each != key}
    return {each: kept for each, kept in (files | {site: options}).items()
            if kept or not each.parent}


def after_unserve(files: Files, site: Site, names_port: bool) -> Files:
    """A domain without a path means all its paths, and without a scheme or port all its ports."""
    return {each: options for each, options in files.items()
            if not each.name.startswith(site.name)
            or (names_port and each.is_plain != site.is_plain)}
