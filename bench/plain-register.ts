/**
 * The register example on plain Node.js: three servers and three clients, each in a process of its own, over loopback and
 * without faults. A seed of `quorate test` cannot cost less than this.
 *
 *   node plain-register.ts SERVER REQUESTS PORT PORT PORT
 */

import { type ChildProcess, fork, spawn } from 'node:child_process'
import { once } from 'node:events'

/** As in the example, two requests in five are writes. */
async function request(port: string, index: number): Promise<void> {
  const options = index % 5 < 2 ? { method: 'PUT', body: String(index) } : {}
  const response = await fetch(`http://127.0.0.1:${port}/register/a`, options)
  if (!response.ok) throw new Error(await response.text())
  await response.json()
}

/** @throws if the process ends first */
async function whileRunning(child: ChildProcess, event: (signal: AbortSignal) => Promise<unknown>) {
  const ended = new AbortController()
  const abort = () => ended.abort()
  child.once('exit', abort)
  await event(ended.signal)
  child.off('exit', abort)
}

async function runAll([server = '', requests, ...ports]: readonly string[]): Promise<void> {
  const servers = ports.map((port) =>
    spawn(process.execPath, [server, port, ...ports.filter((other) => other !== port)], {
      stdio: ['ignore', 'pipe', 'inherit'],
    }),
  )
  const clients = ports.map((port) => fork(import.meta.filename, [port]))
  const all = [...servers, ...clients]
  const exits = all.map((child) => once(child, 'exit'))
  try {
    await Promise.all(
      servers.map((one) => whileRunning(one, (signal) => once(one.stdout, 'data', { signal }))),
    )
    for (let index = 0; index < Number(requests); index++) {
      const client = clients[index % clients.length]!
      client.send(index)
      await whileRunning(client, (signal) => once(client, 'message', { signal }))
    }
  } finally {
    for (const child of all) child.kill('SIGKILL')
    // The processor time of a child counts only once its parent has waited for it.
    await Promise.all(exits)
  }
}

const args = process.argv.slice(2)
if (process.send === undefined) await runAll(args)
else
  process.on(
    'message',
    (index) => void request(args[0]!, Number(index)).then(() => process.send?.(0)),
  )
