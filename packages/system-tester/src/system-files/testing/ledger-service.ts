import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'

interface Parts {
  /** Code that runs when a worker starts. It sees `append(word)`, which resolves to all words so far, and `fs`. */
  readonly worker?: string
  /** An expression over `words`, which are those of the final read. It is true if the property is violated. */
  readonly isWrong?: string
  /** These replace members of the system. */
  readonly members?: string
}

/** Writes a system whose worker appends words to a ledger that never crashes, and returns its path. */
export function ledgerService({ worker = '', isWrong = 'false', members = '' }: Parts): string {
  const system = join(temporaryFolder(), 'ledger.system.mjs')
  writeFileSync(
    system,
    `import fs from 'node:fs'
    import { connect, createServer } from 'node:net'
    import { json } from 'node:stream/consumers'

    const append = (word) => json(connect(7000, 'n0').end(word))
    function startLedger({ port }) {
      const words = []
      const serve = (socket) => socket.on('error', () => {}).once('data', (word) => {
        if (String(word) !== '?') words.push(String(word))
        socket.end(JSON.stringify(words))
      })
      createServer({ allowHalfOpen: true }, serve).listen(7000)
    }
    export default {
      roles: { ledger: { start: startLedger, crashes: 'never' }, worker: {} },
      clients: 'worker',
      client() {
        ${worker}
        return { read: () => append('?') }
      },
      requests: () => () => ({ type: 'read' }),
      readOnly: ['read'],
      finalRequests: [{ type: 'read' }],
      properties: {
        'the ledger is right'(operations) {
          const words = operations.findLast(({ isFinal, reply }) => isFinal && reply)?.reply
          if (words && (${isWrong})) return { message: words.join(' ') }
        },
      },
      faults: ['kill'],
      ${members}
    }`,
  )
  return system
}
