// Handlers on ioredis. scenarios.py says which of them race.

const { Conflict, route, serve, work } = require("./common.js");
const { randomUUID } = require("node:crypto");
const { setTimeout: sleep } = require("node:timers/promises");
const { Redis } = require("ioredis");
const { Pool } = require("pg");

const RELEASE = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end";
const redis = new Redis(String(process.env.REDIS_URL));
const db = new Pool({ connectionString: process.env.DATABASE_URL });

/** @param {number} id */
async function like(id) {
  const likes = Number(await redis.get(`likes:${id}`));
  await work();
  await redis.set(`likes:${id}`, likes + 1);
}

/** @type {(id: number, lease: number) => Promise<void>} */
async function likeWithLock(id, lease) {
  const token = randomUUID();
  while (!(await redis.set(`lock:likes:${id}`, token, "PX", lease, "NX"))) await sleep(10);
  try {
    await like(id);
  } finally {
    await redis.eval(RELEASE, 1, `lock:likes:${id}`, token);
  }
}

route("like", like);
route("like-locked", (id) => likeWithLock(id, 30_000));
route("like-lock-expires", (id) => likeWithLock(id, 10));

route("like-atomic", async (id) => {
  await redis.incr(`likes:${id}`);
  await work();
});

route("like-watched", async (id) => {
  // WATCH belongs to a connection.
  const connection = redis.duplicate();
  try {
    for (;;) {
      await connection.watch(`likes:${id}`);
      const likes = Number(await connection.get(`likes:${id}`));
      await work();
      if (await connection.multi().set(`likes:${id}`, likes + 1).exec()) return;
    }
  } finally {
    connection.disconnect();
  }
});

/** @type {(id: number, item: string) => Promise<void>} */
async function addToCart(id, item) {
  const quantity = Number(await redis.hget(`cart:${id}`, item));
  await work();
  await redis.hset(`cart:${id}`, item, quantity + 1);
}

route("cart-same-field", (id) => addToCart(id, "book"));
route("cart-own-field", (id, user) => addToCart(id, user === 1 ? "book" : "pen"));

route("order", async (id, user) => {
  if (await redis.exists(`idempotency:${id}`)) throw new Conflict();
  await work();
  await db.query("INSERT INTO orders (product_id, user_id) VALUES ($1, $2)", [id, user]);
  await redis.setex(`idempotency:${id}`, 3600, "done");
});

route("order-set-nx", async (id, user) => {
  if (!(await redis.set(`idempotency:${id}`, "done", "EX", 3600, "NX"))) throw new Conflict();
  await work();
  await db.query("INSERT INTO orders (product_id, user_id) VALUES ($1, $2)", [id, user]);
});

route("price", async (id) => {
  if (await redis.get(`product:${id}`)) return;
  const { rows } = await db.query("SELECT price FROM products WHERE id = $1", [id]);
  await work();
  await redis.set(`product:${id}`, rows[0].price, "EX", 3600, "NX");
});

route("reprice", async (id) => {
  await db.query("UPDATE products SET price = $1 WHERE id = $2", [25, id]);
  await redis.del(`product:${id}`);
});

route("reprice-write-through", async (id) => {
  await db.query("UPDATE products SET price = $1 WHERE id = $2", [25, id]);
  await redis.set(`product:${id}`, 25, "EX", 3600);
});

serve();
