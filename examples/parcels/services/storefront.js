// The public API (Koa).

const { Router } = require("@koa/router");
const Koa = require("koa");
const { active, call } = require("./common");

const router = new Router();

router.get("/api/quotes", async (ctx) => {
  if (active("regex-backtracking") && Math.random() < 0.25) {
    // Blocks the event loop as a regular expression would, without using the CPU.
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 700);
  }
  ctx.body = await call("shipments", "GET", `/quotes?${ctx.querystring}`);
});

router.get("/api/addresses", async (ctx) => {
  ctx.body = await call("addresses", "GET", `/lookup?${ctx.querystring}`);
});

router.post("/api/shipments", async (ctx) => {
  ctx.body = await call("shipments", "POST", `/shipments?${ctx.querystring}`);
  ctx.status = 201;
});

router.get("/api/parcels/:id", async (ctx) => {
  const id = Number(ctx.params.id);
  const path = active("wrong-path") ? `/v2/parcels/${id}` : `/parcels/${id}`;
  const [shipment, scans] = await Promise.all([call("shipments", "GET", `/shipments/${id}`), call("tracking", "GET", path)]);
  ctx.body = { ...shipment, ...scans };
});

router.post("/api/parcels/:id/scans", async (ctx) => {
  ctx.body = await call("tracking", "POST", `/parcels/${Number(ctx.params.id)}/scans?status=sorted`);
});

new Koa().use(router.routes()).listen(Number(process.env.PORT), "127.0.0.1");
