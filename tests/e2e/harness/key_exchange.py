"""Keeps the cost of a test's TLS handshakes independent of the machine's OpenSSL settings."""

import ssl


def with_quick_key_exchange(context):
    """Makes a client's context offer what browsers offer, and returns it. A machine that prefers
    P-384 would spend 10 ms of CPU time on each handshake."""
    try:
        context.set_ecdh_curve("X25519")
    except ssl.SSLError:  # Debian 12's Python does not know that name.
        context.set_ecdh_curve("prime256v1")
    return context
