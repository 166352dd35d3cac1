"""The rows of the report, and the samples that a run collects for them."""

import enum
import statistics

OURS, OTHER, TRAEFIK, CADDY = "Scrimp LB", "other version", "Traefik", "Caddy"


class Row(enum.Enum):
    """The lowercase name is the key in the JSON report, and the value is the label."""

    HTTP1_RATE = "HTTP/1.1: requests per second"
    HTTP1_CPU = "HTTP/1.1: CPU time per request, µs"
    HTTP2_RATE = "HTTP/2: requests per second"
    HTTP2_CPU = "HTTP/2: CPU time per request, µs"
    SHOP_RATE = "HTTP/2, site with a guarded path: requests per second"
    SHOP_CPU = "HTTP/2, site with a guarded path: CPU time per request, µs"
    PRIVATE_MEMORY = "private memory, MB"
    TOTAL_MEMORY = "all memory (PSS), MB"
    NGINX_PRIVATE_MEMORY = "nginx alone: private memory, MB"
    NGINX_MEMORY = "nginx alone: all memory, MB"
    RELOADED_PRIVATE_MEMORY = "nginx with the old workers of four reloads: private memory, MB"
    RELOADED_MEMORY = "nginx with the old workers of four reloads: all memory, MB"
    FULL_HANDSHAKE_CPU = "new TLS connection: CPU time, ms"
    RESUMED_HANDSHAKE_CPU = "resumed TLS connection: CPU time, ms"
    ZIPF_HANDSHAKE_CPU = "new TLS connection, mean of all sites by Zipf's law: CPU time, ms"
    NEW_SITE = "a new site until its first response, ms"
    GZIP_SIZE = "100 kB page, gzip: kB sent"
    GZIP_CPU = "100 kB page, gzip: CPU time, ms"
    BROWSER_SIZE = "100 kB page, a browser's encodings: kB sent"
    BROWSER_CPU = "100 kB page, a browser's encodings: CPU time, ms"
    UPLOAD_RATE = "HTTP/2 upload over a 40 ms round trip, MB/s"
    WEBSOCKETS = "idle WebSockets accepted, of 1,000"
    WEBSOCKET_MEMORY = "all memory with these WebSockets, MB"
    BASIC_AUTH_CPU = "page with 50 assets behind basic auth: CPU time, ms"
    BASIC_AUTH_TIME = "page with 50 assets behind basic auth: load time, ms"
    IDLE_CPU = "CPU at rest, % of a core"
    SERVE_CPU = "`serve`: CPU time of command, node and helper, ms"
    SERVE_TOTAL_CPU = "`serve`: CPU time including nginx, ms"
    SET_CPU = "`set`: CPU time of command, node and helper, ms"
    SET_TOTAL_CPU = "`set`: CPU time including nginx, ms"


class Results:
    """`samples[row, number of sites][product]` has one value for each round."""

    def __init__(self) -> None:
        self.samples: dict[tuple[Row, int], dict[str, list[float]]] = {}

    def add(self, row: Row, sites: int, product: str, value: float) -> None:
        self.samples.setdefault((row, sites), {}).setdefault(product, []).append(value)

    def sizes(self, row: Row) -> list[int]:
        return sorted(sites for each, sites in self.samples if each is row)

    def values(self, row: Row, sites: int, product: str) -> list[float]:
        return self.samples.get((row, sites), {}).get(product, [])

    def median(self, row: Row, sites: int, product: str) -> float | None:
        values = self.values(row, sites, product)
        return statistics.median(values) if values else None

    def ratio(self, row: Row, sites: int, product: str, reference: str) -> float | None:
        """Returns the median of the ratios of each round, because a disturbance of the machine
        usually affects all products of a round."""
        pairs = zip(self.values(row, sites, product), self.values(row, sites, reference))
        ratios = [value / divisor for value, divisor in pairs if divisor]
        return statistics.median(ratios) if ratios else None
