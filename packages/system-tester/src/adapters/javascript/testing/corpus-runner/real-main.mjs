// Runs the cases of one subject on real Node.js, and prints their results.

import { fork, spawn } from 'node:child_process'
import { once } from 'node:events'
import { fileURLToPath } from 'node:url'
import { runCases } from './run-cases.mjs'

const [subject, kind] = process.argv.slice(2)
const children = []
const endings = []
const results = await runCases({ subject, kind }, kind === 'exiting' ? startProcess : startPeer)
// Node.js may close its sockets long before it exits, so only a case that has failed needs a kill.
if (!JSON.stringify(results).includes('"value":"failed: ')) await Promise.all(endings)
for (const child of children) child.kill('SIGKILL')
for (const [at, ended] of (await Promise.all(endings)).entries())
  Object.assign(Object.values(results)[at], { ended })
process.stdout.write(JSON.stringify(results), () => process.exit())

async function startPeer(service) {
  const child = fork(new URL('./real-peer.mjs', import.meta.url), [service])
  children.push(child)
  const [port] = await once(child, 'message')
  return {
    port,
    async kill() {
      child.kill('SIGKILL')
      await once(child, 'exit')
    },
    async whileStopped(action) {
      child.kill('SIGSTOP')
      await action()
      child.kill('SIGCONT')
    },
  }
}

async function startProcess() {
  const main = fileURLToPath(new URL('./exiting-main.mjs', import.meta.url))
  const child = spawn(process.execPath, [main, '0'], { stdio: ['ignore', 'pipe', 'ignore'] })
  children.push(child)
  endings.push(
    once(child, 'exit').then(([code, signal]) =>
      signal ? `was ended by ${signal}` : `exited with code ${code}`,
    ),
  )
  const [port] = await once(child.stdout, 'data')
  return {
    controlPort: Number.parseInt(port, 10),
    terminate: () => void child.kill('SIGTERM'),
    endGracePeriod: () => void child.kill('SIGKILL'),
  }
}
