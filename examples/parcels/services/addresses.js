// Validates addresses (Koa). Asks a third-party geocoder, unless the postcode is in its own table.

const { Router } = require("@koa/router");
const Koa = require("koa");
const { active, call, work } = require("./common");

const router = new Router();

router.get("/lookup", async (ctx) => {
  const postcode = Number(ctx.query.postcode);
  if (!postcode) ctx.throw(422, "invalid postcode");
  await work(4);
  const { zone } = postcode < 50000 ? { zone: postcode % 9 } : await call("geocoder", "GET", `/v1/geocode?q=${postcode}`, 2000);
  ctx.body = active("renamed-field") ? { deliveryZone: zone } : { zone };
});

const handle = new Koa().use(router.routes()).callback();
require("node:http")
  .createServer((request, response) => {
    if (active("connection-resets") && Math.random() < 0.3) request.socket.resetAndDestroy();
    else handle(request, response);
  })
  .listen(Number(process.env.PORT), "127.0.0.1");
