import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'

export const root = join(import.meta.dirname, '../../../../../..')

/** Writes a project with these files, and returns the path of its `system.mjs`. */
export function projectWith(files: { readonly [name: string]: string | Uint8Array }): string {
  const folder = temporaryFolder()
  symlinkSync(join(root, 'node_modules'), join(folder, 'node_modules'))
  for (const [name, contents] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true })
    writeFileSync(join(folder, name), contents)
  }
  return join(folder, 'system.mjs')
}

/**
 * A database, and one client whose only request runs some code once. The code has `connect()`, and logs its result.
 * @param members further members of the role `db`, as source code
 */
export function systemRunning(code: string, members = ''): string {
  return `
    import pg from 'pg'
    async function connect(url = 'postgres://app:secret@127.0.0.1/shop') {
      const client = new pg.Client(url).on('error', () => {})
      await client.connect()
      return client
    }
    let result
    const run = async () => console.log('RESULT', JSON.stringify(await (async () => { ${code} })()))
    export default {
      roles: { db: { service: 'postgres', ${members} } },
      clients: 1,
      faults: [],
      settleMs: 0,
      timeoutMs: 100_000,
      client: () => ({ run: () => (result ??= run()) }),
      requests: () => () => ({ type: 'run' }),
      finalRequests: [{ type: 'run' }],
      properties: { none: () => undefined },
    }`
}
