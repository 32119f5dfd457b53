/** An open auction for four friends. The page's address has the table's link after its #. */
import { StrictMode, Suspense, use, useActionState, useEffect, useState, useSyncExternalStore } from "react";
import { createRoot } from "react-dom/client";
import { createTable, joinTable } from "roundtable/browser";
import { apply, initial, OPEN_MS } from "./rules.mjs";

const SERVER = import.meta.env.VITE_SERVER ?? `http://${location.hostname}:3000`;
const INVITATION = new URLSearchParams(location.hash.slice(1)).get("table");
const ERRORS = {
  unreachable: "Cannot reach the server that connects the bidders. Check your network, or ask its owner.",
  malformed: "The page's address is incomplete, or your name is not allowed. Check both.",
  "unknown-table": "The server does not know this auction. Check the address, or ask a bidder to open it.",
  "wrong-network": "This address names another auction than the server has. Ask a bidder for it again.",
};
const textOf = (error) => error && (ERRORS[error.code] ?? error.detail ?? error.message);

/** Joins the table. Without a name, it joins only if this browser has been there before. */
async function enter(givenName) {
  let name = givenName;
  try {
    // While you develop, each tab is a friend of its own.
    const [seatPerTab, names] = import.meta.env.DEV ? [true, sessionStorage] : [false, localStorage];
    name ??= names.getItem(INVITATION?.split("#")[0]);
    if (name === null) return {};
    const table = await joinTable(INVITATION ?? (await createTable(SERVER, { name: "Auction" })), { name, seatPerTab });
    names.setItem(table.status().link.split("#")[0], name);
    return { table, auction: table.replicate({ initial, apply }) };
  } catch (error) {
    return { name, error };
  }
}

function Entrance({ returning }) {
  const [entry, join, isBusy] = useActionState((_, form) => enter(form.get("name")), use(returning));
  if (entry.table) return <Auction {...entry} />;
  const { name, error } = entry;
  const label = error ? "Try again" : INVITATION ? "Join" : "Start an auction";
  return (
    <>
      <p>Four friends bid, and their tabs agree on the winner: the bid that stands for {OPEN_MS / 1000} s.</p>
      <form action={join}>
        <input name="name" aria-label="Your name" placeholder="Name" defaultValue={name} maxLength={40} required />
        <button type="submit" disabled={isBusy}>
          {isBusy ? "Connecting…" : label}
        </button>
      </form>
      <p role="alert">{!isBusy && textOf(error)}</p>
      <nav>{INVITATION && <a href={location.pathname}>New auction</a>}</nav>
    </>
  );
}

function Auction({ table, auction }) {
  const status = useSyncExternalStore(table.subscribe, table.status);
  const { bids, closesAtMs, isClosed } = useSyncExternalStore(auction.subscribe, auction.state);
  const [error, act, isBusy] = useActionState((_, call) => call().then(() => null, textOf), null);
  const [nowMs, setNowMs] = useState(Date.now);
  const [best] = bids;
  const isLobby = status.stage === "lobby";
  const mayStart = status.seat === 0 && status.freeSeats > 0 && status.seats.length > 1;
  const mayMove = status.seat !== null && status.hasQuorum && status.isCaughtUp && !isClosed;
  const seconds = best && Math.ceil((closesAtMs - nowMs) / 1000);
  useEffect(() => history.replaceState(null, "", `#${new URLSearchParams({ table: status.link })}`), [status.link]);
  useEffect(() => {
    const timer = setInterval(() => setNowMs(Date.now()), 250);
    return () => clearInterval(timer);
  }, []);
  useEffect(() => {
    // Any player can ask. The block's time decides whether the auction is over.
    if (mayMove && seconds <= 0) auction.send("close").catch(console.warn);
  }, [auction, mayMove, seconds]);

  async function saveReceipt() {
    const { text } = await table.waitForReceipt({ id: best.id });
    const href = URL.createObjectURL(new Blob([text]));
    Object.assign(document.createElement("a"), { href, download: "receipt.json" }).click();
  }

  const button = (text, call) => (
    <form action={() => act(call)}>
      <button type="submit">{text}</button>
    </form>
  );
  const bid = (form) => act(() => auction.send({ bid: Number(form.get("bid")) }));
  const hint = `€${(best?.amount ?? 0) + 1} or more`;
  const clock = seconds > 0 ? `closes in ${seconds} s` : "time is up";
  const standing = isClosed ? "wins" : status.isCaughtUp ? `leads · ${clock}` : "has the last known bid";
  return (
    <>
      {best && <title>{`€${best.amount} · ${best.name} ${standing}`}</title>}
      <ul className="seats">
        {status.seats.map(({ key, name, seat, isOnline }) => (
          <li key={key} data-online={isOnline}>
            {name} {seat === status.seat ? "(you)" : !isOnline && "(not connected)"}
          </li>
        ))}
      </ul>
      <section>
        <strong>{best ? `€${best.amount}` : isLobby || status.isCaughtUp ? "No bids yet" : "…"}</strong>
        {best && `${best.name} ${standing}`}
      </section>
      <p role="status">{!isClosed && noteOn(status)}</p>
      {mayStart && button("Start without the others", table.start)}
      {mayMove && (
        <form action={bid}>
          <input name="bid" type="number" aria-label="Your bid" placeholder={hint} required />
          <button type="submit" disabled={isBusy}>
            Bid
          </button>
        </form>
      )}
      {isClosed && best.seat === status.seat && button("Save your receipt", saveReceipt)}
      <p role="alert">{error}</p>
      <ol className="bids">
        {bids.map(({ id, name, amount }) => (
          <li key={id}>
            {name} <b>€{amount}</b>
          </li>
        ))}
      </ol>
      <nav>
        {!isLobby && (
          <a href={status.link} target="_blank" rel="noreferrer">
            See the rounds
          </a>
        )}
        <a href={location.pathname}>New auction</a>
      </nav>
    </>
  );
}

function noteOn({ stage, error, freeSeats, hasQuorum, isCaughtUp, isSecondTab, seat }) {
  // Players who are linked need no server.
  if (error && error.code !== "no-peer" && !(error.code === "unreachable" && hasQuorum)) return textOf(error);
  if (isSecondTab) return "Your seat is in another tab. Bid there, or close it to bid here.";
  if (freeSeats > 0) return `Waiting for ${freeSeats} more. Send your friends this page's address.`;
  if (stage === "lobby") return "Starting…";
  if (!hasQuorum) return "Waiting for players: over two thirds must be connected. If some have left, ask them back.";
  if (!isCaughtUp) return "Catching up…";
  return seat === null ? "The auction has started without you, so you are watching." : "";
}

// A browser does not load a pasted address that differs only after the #.
addEventListener("hashchange", () => location.reload());
createRoot(document.querySelector("main")).render(
  <StrictMode>
    <h1>A weekend with Grandpa's camper</h1>
    <Suspense fallback={<p>Connecting…</p>}>
      <Entrance returning={enter()} />
    </Suspense>
  </StrictMode>,
);
