// Handlers on Sequelize. scenarios.py says which of them race.

const { Conflict, route, serve, work } = require("./common.js");
const { DataTypes, Op, OptimisticLockError, Sequelize } = require("sequelize");

/** @typedef {import("sequelize").ModelStatic<any>} Model */

const { INTEGER, TEXT } = DataTypes;
const db = new Sequelize(String(process.env.DATABASE_URL), { logging: false, define: { timestamps: false, underscored: true } });

/** @type {Model} */
const Account = db.define("Account", { email: TEXT, nickname: TEXT, balance: INTEGER });
/** @type {Model} */
const VersionedAccount = db.define("VersionedAccount", { balance: INTEGER }, { tableName: "accounts", version: true });
/** @type {Model} */
const Product = db.define("Product", { sku: TEXT, stock: INTEGER });
const Order = db.define("Order", { productId: INTEGER, userId: INTEGER });
const Invoice = db.define("Invoice", { accountId: INTEGER, number: INTEGER });
const Member = db.define("Member", { email: TEXT });
const Subscriber = db.define("Subscriber", { email: { type: TEXT, unique: true } });

route("deposit", async (id) => {
  const account = await Account.findByPk(id);
  await work();
  await account.update({ balance: account.balance + 10 });
});

route("deposit-locked", (id) =>
  db.transaction(async (transaction) => {
    const account = await Account.findByPk(id, { transaction, lock: transaction.LOCK.UPDATE });
    await work();
    await account.update({ balance: account.balance + 10 }, { transaction });
  }),
);

route("deposit-versioned", async (id) => {
  const account = await VersionedAccount.findByPk(id);
  await work();
  try {
    await account.update({ balance: account.balance + 10 });
  } catch (error) {
    throw error instanceof OptimisticLockError ? new Conflict() : error;
  }
});

route("deposit-atomic", async (id) => {
  const account = await Account.findByPk(id);
  await work();
  await account.increment("balance", { by: 10 });
});

route("rename", async (id) => {
  const account = await Account.findByPk(id);
  await work();
  await account.update({ nickname: "new" });
});

route("buy", (id, userId) =>
  db.transaction(async (transaction) => {
    const product = await Product.findOne({ where: { sku: `SKU-${id}` }, transaction });
    if (product.stock < 1) throw new Conflict();
    await work();
    await Order.create({ productId: product.id, userId }, { transaction });
    await product.decrement("stock", { transaction });
  }),
);

route("buy-guarded", (id, userId) =>
  db.transaction(async (transaction) => {
    const product = await Product.findOne({ where: { sku: `SKU-${id}` }, transaction });
    await work();
    await Order.create({ productId: product.id, userId }, { transaction });

    const where = { id: product.id, stock: { [Op.gte]: 1 } };
    const [updated] = await Product.update({ stock: db.literal("stock - 1") }, { where, transaction });
    if (!updated) throw new Conflict();
  }),
);

Member.beforeCreate(work);
route("join", (id) => Member.findOrCreate({ where: { email: `user${id}@example.com` } }));

Subscriber.beforeCreate(work);
route("subscribe", (id) => Subscriber.findOrCreate({ where: { email: `user${id}@example.com` } }));

/**
 * @param {number} accountId
 * @param {import("sequelize").Transaction} transaction
 */
async function createInvoice(accountId, transaction) {
  const last = await Invoice.max("number", { where: { accountId }, transaction });
  await work();
  await Invoice.create({ accountId, number: Number(last) + 1 }, { transaction });
}

route("invoice", (id) => db.transaction((transaction) => createInvoice(id, transaction)));

route("invoice-parent-locked", (id) =>
  db.transaction(async (transaction) => {
    await Account.findByPk(id, { transaction, lock: true });
    await createInvoice(id, transaction);
  }),
);

serve();
