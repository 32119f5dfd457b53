/** An open auction for four friends. The page's address has the table's link after its #. */
import { StrictMode, useEffect, useState, useSyncExternalStore } from "react";
import { createRoot } from "react-dom/client";
import { createTable, joinTable } from "roundtable/browser";
import { apply, initial } from "./rules.mjs";

const SERVER = import.meta.env.VITE_SERVER ?? `http://${location.hostname}:3000`;
const linkInAddress = () => decodeURIComponent(location.hash.slice(1));

function App() {
  const [joined, setJoined] = useState(null);
  const [error, setError] = useState("");
  const [name, setName] = useState(sessionStorage.getItem("name"));
  useEffect(() => {
    if (name === null) return;
    const joining = enter(name);
    joining.then(setJoined, ({ message }) => setError(message));
    return () => void joining.then(({ table }) => table.leave(), console.warn);
  }, [name]);

  async function join(form) {
    try {
      if (linkInAddress() === "") history.replaceState(null, "", `#${encodeURIComponent(await createTable(SERVER))}`);
      sessionStorage.setItem("name", form.get("name"));
      setName(form.get("name"));
    } catch ({ message }) {
      setError(message);
    }
  }

  if (joined !== null) return <Auction {...joined} />;
  return (
    <>
      <h1>A weekend with Grandpa's camper</h1>
      <p>Four friends bid, and their own tabs agree on the winner.</p>
      {name === null && (
        <form action={join}>
          <input name="name" aria-label="Your name" placeholder="Your name" maxLength={40} required />
          <button type="submit">{linkInAddress() === "" ? "Start an auction" : "Join"}</button>
        </form>
      )}
      <p role="alert">{error}</p>
      {error !== "" && name !== null && (
        <a href={location.pathname} onClick={() => sessionStorage.removeItem("name")}>
          Start again
        </a>
      )}
    </>
  );
}

async function enter(name) {
  // While you develop, each tab is a friend of its own.
  const table = await joinTable(linkInAddress(), { name, seatPerTab: import.meta.env.DEV });
  return { table, auction: table.replicate({ initial, apply }) };
}

function Auction({ table, auction }) {
  const status = useSyncExternalStore(table.subscribe, table.status);
  const { bids, closesAtMs, isClosed } = useSyncExternalStore(auction.subscribe, auction.state);
  const [error, setError] = useState("");
  const [nowMs, setNowMs] = useState(Date.now);
  const [best] = bids;
  const mayMove = status.seat !== null && status.hasQuorum && status.isCaughtUp && !isClosed;
  const seconds = closesAtMs === null ? null : Math.ceil((closesAtMs - nowMs) / 1000);
  useEffect(() => history.replaceState(null, "", `#${encodeURIComponent(status.link)}`), [status.link]);
  useEffect(() => {
    const timer = setInterval(() => setNowMs(Date.now()), 250);
    return () => clearInterval(timer);
  }, []);
  useEffect(() => {
    // Any player can ask. The block's time decides whether the auction is over.
    if (mayMove && seconds !== null && seconds <= 0) auction.send("close").catch(console.warn);
  }, [auction, mayMove, seconds]);

  const bid = (form) =>
    auction.send({ bid: Number(form.get("bid")) }).then(
      () => setError(""),
      ({ detail }) => setError(detail),
    );

  async function saveReceipt() {
    const { text } = await table.waitForReceipt({ id: best.id });
    Object.assign(document.createElement("a"), {
      href: URL.createObjectURL(new Blob([text])),
      download: "receipt.json",
    }).click();
  }

  return (
    <>
      <h1>A weekend with Grandpa's camper</h1>
      <ul className="seats">
        {status.seats.map(({ key, name, seat, isOnline }) => (
          <li key={key} data-online={isOnline}>
            {name}
            {seat === status.seat && " (you)"}
            {!isOnline && " (away)"}
          </li>
        ))}
      </ul>
      <section>
        <strong>{best ? `€${best.amount}` : "No bids yet"}</strong>
        {best && (
          <span>
            {isClosed
              ? `${best.name} wins`
              : `${best.name} leads · ${seconds > 0 ? `closes in ${seconds} s` : "closing"}`}
          </span>
        )}
      </section>
      <p role="status">{!isClosed && noteOn(status)}</p>
      {status.stage === "lobby" && status.seat === 0 && (
        <button type="button" onClick={() => table.start().catch(({ detail }) => setError(detail))}>
          Start without the others
        </button>
      )}
      {mayMove && (
        <form action={bid}>
          <input
            name="bid"
            type="number"
            aria-label="Your bid"
            placeholder={`At least ${(best?.amount ?? 0) + 1}`}
            required
          />
          <button type="submit">Bid</button>
        </form>
      )}
      {isClosed && best.seat === status.seat && (
        <button type="button" onClick={saveReceipt}>
          Save your receipt
        </button>
      )}
      <p role="alert">{status.error?.message ?? error}</p>
      <ol className="bids">
        {bids.map(({ id, name, amount }) => (
          <li key={id}>
            {name}
            <b>€{amount}</b>
          </li>
        ))}
      </ol>
    </>
  );
}

function noteOn({ stage, freeSeats, hasQuorum, isCaughtUp, seat }) {
  if (stage === "lobby") return `Waiting for ${freeSeats} more. Send your friends this page's address.`;
  if (!hasQuorum) return "Waiting for players: more than two thirds must be here.";
  if (!isCaughtUp) return "Catching up…";
  return seat === null ? "You are watching." : "";
}

createRoot(document.querySelector("main")).render(
  <StrictMode>
    <App />
  </StrictMode>,
);
