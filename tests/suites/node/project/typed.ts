// A handler whose lines move when its types are removed.

import type { ServerResponse } from "node:http";
import mysql from "mysql2/promise";

interface Request {
  url: string;
}

export async function handle(request: Request, response: ServerResponse) {
  const connection = await mysql.createConnection(process.env.MYSQL_URL!);
  await connection.execute("SELECT ? AS typed", [request.url]);
  await connection.end();
  response.end();
}
