// A role's files of SQL run in `template1`, and each database that a client asks for is a copy of it.

/** This copy waits for the first name that a client asks for. Renaming it is quicker than making a copy in each run. */
const spare = 'quorate_spare'

/** A client may then ask for `postgres` as for any other name, and `template1` has the privileges of an ordinary database. */
export const beforeSchema = `DROP DATABASE postgres;
  UPDATE pg_database SET datacl = NULL WHERE datname = 'template1'`

export const afterSchema = `CREATE DATABASE ${spare} STRATEGY FILE_COPY`

/** The statements that create a user and a database. Some of them fail if a name exists already, which does no harm. */
export function creationOf(user: string, database: string): string[] {
  const name = `E'${database.replace(/['\\]/g, '\\$&')}'`
  const areNamed = `template.datname = 'template1' AND copy.datname = ${name}`
  return [
    `CREATE ROLE ${quoted(user)} SUPERUSER LOGIN`,
    `ALTER DATABASE ${spare} RENAME TO ${quoted(database)}`,
    `CREATE DATABASE ${quoted(database)} STRATEGY FILE_COPY`,
    // A copy lacks what `ALTER DATABASE … SET` and `GRANT … ON DATABASE` have given its template.
    `INSERT INTO pg_db_role_setting SELECT copy.oid, setrole, setconfig
      FROM pg_db_role_setting, pg_database template, pg_database copy
      WHERE ${areNamed} AND setdatabase = template.oid
      AND copy.oid NOT IN (SELECT setdatabase FROM pg_db_role_setting)`,
    `UPDATE pg_database copy SET datacl = template.datacl FROM pg_database template
      WHERE ${areNamed} AND template.datacl IS NOT NULL AND copy.datacl IS NULL`,
  ]
}

function quoted(identifier: string): string {
  return `"${identifier.replaceAll('"', '""')}"`
}
