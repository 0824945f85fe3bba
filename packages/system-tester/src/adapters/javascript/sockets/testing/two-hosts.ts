import { spawnSync } from 'node:child_process'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { test } from '../../../../job/test.ts'
import type { TestOptions } from '../../../../job/test-options.ts'

/** Bodies of async functions. They may use `once`, `sleep`, and the modules below by their names. */
interface Programs {
  /** Runs on n0, which the timer `keepAlive` keeps from exiting. */
  readonly server?: string
  /** Runs on n1, once. */
  readonly client: string
}

/** Runs a server and a client through the harness, without faults. `value` is what the client has returned. */
export async function runOnTwoHosts({ server = '', client }: Programs, options: TestOptions = {}) {
  const folder = temporaryFolder()
  const system = join(folder, 'two-hosts.system.mjs')
  const output = join(folder, 'value.json')
  writeFileSync(
    system,
    `${['dns', 'fs', 'http', 'https', 'net', 'os', 'tls'].map((name) => `import ${name} from 'node:${name}'`).join('\n')}
    import { once } from 'node:events'
    import { setTimeout as sleep } from 'node:timers/promises'
    async function runClient() { ${client} }
    let running
    export default {
      roles: { server: { async start() { const keepAlive = setInterval(() => {}, 1e9); ${server} } } },
      clients: 1,
      client: () => ({
        async run() {
          if (os.hostname() !== 'n1') throw new Error('the adapter is not in place')
          const value = await (running ??= runClient().catch((error) => error.stack))
          return JSON.stringify(value ?? null)
        },
      }),
      requests: () => () => ({ type: 'run' }),
      finalRequests: [{ type: 'run' }],
      properties: {
        // A host may not write outside its directory, but a property runs in the test's own process.
        'the reply is saved'(operations) {
          const answered = operations.find(({ reply }) => typeof reply === 'string')
          if (answered) fs.writeFileSync(${JSON.stringify(output)}, answered.reply)
        },
      },
      faults: [],
      timeoutMs: 3_600_000,
    }`,
  )
  const defaults = { testCount: 1, threads: 1, timeLimit: 1, rate: 2, latency: 0, shrink: false }
  const result = await test({ system, ...defaults, ...options })
  const value: unknown = existsSync(output) ? JSON.parse(readFileSync(output, 'utf8')) : undefined
  return { result, value }
}

/** A private key and a certificate for n0 and 127.0.0.1, or undefined without OpenSSL. ECDSA signatures vary in length. */
export function selfSignedPem(): string | undefined {
  const command =
    'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -subj /CN=test ' +
    '-addext subjectAltName=DNS:n0,IP:127.0.0.1 -keyout -'
  const { status, stdout } = spawnSync('openssl', command.split(' '), { encoding: 'utf8' })
  return status === 0 ? stdout : undefined
}
