import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'

interface Parts {
  /** Further members of the role `server`. */
  readonly role?: string
  /** Code that runs before each server listens. It sees `server`, `name`, `fs` and `isRestart`. */
  readonly start?: string
  /** These replace members of the system. */
  readonly members?: string
}

/** Writes a system whose servers answer each connection with their names, and returns its path. */
export function smallService({ role = '', start = '', members = '' }: Parts = {}): string {
  const system = join(temporaryFolder(), 'service.system.mjs')
  writeFileSync(
    system,
    `import fs from 'node:fs'
    import { connect, createServer } from 'node:net'
    import { text } from 'node:stream/consumers'

    async function start({ name, port }) {
      const isRestart = fs.existsSync('started')
      fs.writeFileSync('started', '')
      const server = createServer((socket) => socket.on('error', () => {}).end(name))
      ${start}
      server.listen(port)
    }
    export default {
      roles: { server: { start, ${role} } },
      clients: 1,
      client: ({ server }) => ({ ask: () => text(connect(server.port, server.name)) }),
      requests: () => () => ({ type: 'ask' }),
      finalRequests: [{ type: 'ask' }],
      properties: { 'any reply is right': () => undefined },
      ${members}
    }`,
  )
  return system
}
