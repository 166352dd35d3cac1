#!/usr/bin/python3
"""An `exec` DNS provider that keeps records in the SQLite file named by `config.database`."""

import json
import sqlite3
import sys

request = json.load(sys.stdin)
with sqlite3.connect(request["config"]["database"], timeout=20) as db:
    db.execute("create table if not exists records (name, type, value, ttl)")
    where = "from records where name = :name and type = :type"
    if request["action"] == "list":
        found = dict(db.execute(f"select value, ttl {where}", request))
        print(json.dumps({"values": list(found), "ttl": max(found.values(), default=0)}))
    elif request["action"] == "add":
        db.execute("insert into records values (:name, :type, :value, :ttl)", request)
    else:
        db.execute(f"delete {where} and value = :value", request)
