import { ponder } from "ponder:registry";
import { balance } from "ponder:schema";

ponder.on("Token:Transfer", async ({ event, context }) => {
  // Ponder reads the state of the event's block.
  const amount = await context.client.readContract({
    abi: context.contracts.Token.abi,
    address: event.log.address,
    functionName: "balanceOf",
    args: [event.args.to],
  });
  await context.db.insert(balance).values({ block: event.block.number, amount });
});
