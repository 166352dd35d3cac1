"""Formats the results of a run as Markdown and as JSON."""

import os
import pathlib
import platform
import re

from .goals import GOALS
from .results import OTHER, OURS, Results, Row


def describe_machine() -> str:
    models = re.findall(r"^model name\s*: (.*)", pathlib.Path("/proc/cpuinfo").read_text(), re.M)
    return (f"{os.cpu_count()} cores of {models[0] if models else platform.machine()}, "
            f"{platform.freedesktop_os_release()['PRETTY_NAME']}, Linux {platform.release()}")


def format_number(value: float) -> str:
    return f"{value:,.{0 if value >= 100 else 1 if value >= 10 else 2}f}"


def format_table(header: list[str], rows: list[list[str]]) -> str:
    """The first column is aligned left, and the others right."""
    widths = [max(4, *map(len, column)) for column in zip(header, *rows, strict=True)]
    rule = ["-" * widths[0], *("-" * (width - 1) + ":" for width in widths[1:])]
    return "\n".join(
        "| " + " | ".join([line[0].ljust(widths[0]), *map(str.rjust, line[1:], widths[1:])]) + " |"
        for line in (header, rule, *rows))


def format_cell(results: Results, row: Row, sites: int, product: str) -> str:
    median, ratio = results.median(row, sites, product), results.ratio(row, sites, OURS, product)
    if median is None:
        return ""
    if product == OURS or ratio is None:
        return format_number(median)
    return f"{format_number(median)} ({ratio:,.2f})"


def figures_table(results: Results, products: list[str]) -> str:
    return format_table(["", "sites", *products], [
        ["" if index else row.value, f"{sites:,}",
         *(format_cell(results, row, sites, product) for product in products)]
        for row in Row for index, sites in enumerate(results.sizes(row))])


def goals_table(results: Results, products: list[str]) -> str:
    """Lists the goals that the run has measured."""
    versions = [product for product in products if product in (OURS, OTHER)]
    rows = []
    for goal in GOALS:
        if (ours := goal.value(results, OURS)) is not None:
            rows.append([goal.label(), f"{goal.sites:,}",
                         *(f"{goal.value(results, product):.2f}" for product in versions),
                         f"{goal.comparison} {goal.limit:g}",
                         "met" if goal.is_met(ours) else "MISSED"])
    return format_table(["goal", "sites", *versions, "limit", "result"], rows)


def as_markdown(results: Results, versions: dict[str, str]) -> str:
    """`versions` has the version of each product, in the order of the columns."""
    programs = "; ".join(f"{name}: {version}" for name, version in versions.items())
    return "\n\n".join([
        figures_table(results, list(versions)),
        f"The figures are medians. In brackets is the median of each round's ratio: {OURS} "
        "divided by that product.",
        goals_table(results, list(versions)),
        f"Machine: {describe_machine()}. {programs}."])


def as_json(results: Results, versions: dict[str, str]) -> dict[str, object]:
    figures = [{"row": row.name.lower(), "label": row.value, "sites": sites, "product": product,
                "samples": samples, "median": results.median(row, sites, product),
                "ratio": results.ratio(row, sites, OURS, product)}
               for (row, sites), products in results.samples.items()
               for product, samples in products.items()]
    goals = [{"row": goal.row.name.lower(), "label": goal.label(), "sites": goal.sites,
              "value": value, "comparison": goal.comparison, "limit": goal.limit,
              "met": goal.is_met(value)}
             for goal in GOALS if (value := goal.value(results, OURS)) is not None]
    return {"machine": describe_machine(), "versions": versions, "figures": figures, "goals": goals}
