// The tests that every runner runs.

"use strict";

const assert = require("node:assert/strict");

module.exports = function defineSuite({ describe, it, before, beforeEach, after }, start) {
  describe("shop", () => {
    let shop;
    before(async () => {
      shop = await start();
      await shop.get("/before?token=1");
    });
    after(async () => {
      await shop.get("/after");
      await shop.stop();
    });

    for (const system of ["postgresql", "mysql"]) {
      async function visit(path, status = 200) {
        assert.equal(await shop.get(`/shops/7/${system}/${path}`), status);
      }

      describe(system, () => {
        beforeEach(() => shop.get("/each"));

        it("commits", () => visit("sell"));
        it("rolls back", () => visit("sell?undo=1"));
        it("streams", () => visit("export"));
        it("reads", () => visit("items/2"));
        it("refuses", () => visit("failures", 409));
        it("takes long values", () => visit("notes"));
        it("shares a pool", () => Promise.all([1, 2, 3].map((id) => visit(`callbacks/${id}`))));
        it("uses ORMs", () => Promise.all([1, 2, 3].map((id) => visit(`orms/${id}`))));
      });
    }
  });
};
