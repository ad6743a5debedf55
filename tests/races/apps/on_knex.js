// Handlers on Knex. scenarios.py says which of them race.

const { Conflict, route, serve, work } = require("./common.js");
const { knex } = require("knex");
const { DatabaseError } = require("pg");

/** @import { Knex } from "knex" */

const SERIALIZATION_FAILURE = "40001";
const db = knex({ client: "pg", connection: process.env.DATABASE_URL });

/** @type {(schema: string, id: number) => Promise<void>} */
function deposit(schema, id) {
  return db.transaction(async (trx) => {
    await trx.raw("set local search_path to ??", [schema]);
    const account = await trx("accounts").where({ id }).first();
    await work();
    await trx("accounts").where({ id }).update({ balance: account.balance + 10 });
  });
}

route("deposit-same-tenant", (id) => deposit("tenant_1", id));
route("deposit-own-tenant", (id, user) => deposit(`tenant_${user}`, id));

/** @type {(trx: Knex, room: number, user: number) => Promise<void>} */
async function book(trx, room, user) {
  const start = new Date(Date.UTC(2030, 0, 1, 9 + user));
  const end = new Date(Date.UTC(2030, 0, 1, 11 + user));
  const overlap = await trx("bookings").where("room_id", room).where("starts_at", "<", end).where("ends_at", ">", start).first();
  if (overlap) throw new Conflict();
  await work();
  await trx("bookings").insert({ room_id: room, starts_at: start, ends_at: end });
}

route("book", (id, user) => db.transaction((trx) => book(trx, id, user)));

route("book-advisory-lock", (id, user) =>
  db.transaction(async (trx) => {
    await trx.raw("select pg_advisory_xact_lock(?)", [id]);
    await book(trx, id, user);
  }),
);

route("book-serializable", async (id, user) => {
  for (;;) {
    try {
      return await db.transaction((trx) => book(trx, id, user), { isolationLevel: "serializable" });
    } catch (error) {
      if (!(error instanceof DatabaseError && error.code === SERIALIZATION_FAILURE)) throw error;
    }
  }
});

route("claim", async (id, worker) => {
  const job = await db("jobs").where({ queue_id: id, state: "queued" }).orderBy("id").first();
  await work();
  await db("jobs").where({ id: job.id }).update({ state: "running", worker });
});

route("claim-skip-locked", (id, worker) =>
  db.transaction(async (trx) => {
    const job = await trx("jobs").where({ queue_id: id, state: "queued" }).orderBy("id").forUpdate().skipLocked().first();
    await work();
    await trx("jobs").where({ id: job.id }).update({ state: "running", worker });
  }),
);

route("view", async (id) => {
  const page = await db("page_views").where({ page_id: id }).first("views");
  await work();
  await db("page_views").insert({ page_id: id, views: (page?.views ?? 0) + 1 }).onConflict("page_id").merge();
});

route("view-upsert", (id) =>
  db.transaction(async (trx) => {
    await trx("page_views").insert({ page_id: id, views: 1 }).onConflict("page_id").merge({ views: db.raw("page_views.views + 1") });
    await work();
  }),
);

serve();
