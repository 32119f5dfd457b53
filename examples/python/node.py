import json, re, sqlite3, subprocess, sys, time

db = sqlite3.connect("rollup.db")
db.executescript("""
    create table if not exists balances (name text primary key, amount integer);
    create table if not exists progress as select 0 as height;
    create table if not exists last_block as select null as id;
""")


def apply(payload):
    """The state transition function. It skips invalid payloads, and the empty ones of void envelopes."""
    if match := re.fullmatch(rb"pay (\w+) (\d{1,6})", payload):
        name, amount = match[1].decode(), int(match[2])
        db.execute("insert or ignore into balances values (?, 0)", [name])
        db.execute("update balances set amount = amount + ? where name = ?", [amount, name])


def apply_block(block):
    with db:  # One database transaction saves the state and its block.
        height = block["height"]
        if db.execute("update progress set height = ? where height = ?", [height, height - 1]).rowcount != 1:
            sys.exit("Another node is using rollup.db.")
        [(parent,)] = db.execute("select id from last_block")
        if parent and block["parentId"] != parent:
            sys.exit("rollup.db belongs to another table. To start again, delete it and checkpoint.json.")
        db.execute("update last_block set id = ?", [block["blockId"]])
        for transaction in block["transactions"]:
            apply(bytes.fromhex(transaction["payload"]))
    if block["transactions"]:
        print(height, json.dumps(dict(db.execute("select * from balances"))), flush=True)


while True:
    [(applied,)] = db.execute("select height from progress")
    command = ["roundtable", "follow", "--room", sys.argv[1], "--namespace", "7", "--blocks",
               "--checkpoint", "checkpoint.json", "--from", str(applied + 1)]
    with subprocess.Popen(command, stdout=subprocess.PIPE) as sidecar:
        try:
            for line in sidecar.stdout:
                if line.endswith(b"\n"):  # Otherwise the sidecar was stopped within the line.
                    apply_block(json.loads(line))
        except BaseException:
            sidecar.terminate()
            raise
    if sidecar.returncode > 0:  # The sidecar has printed the reason. 65 means false data.
        sys.exit(sidecar.returncode)
    time.sleep(1)  # A signal stopped the sidecar, so start it again.
