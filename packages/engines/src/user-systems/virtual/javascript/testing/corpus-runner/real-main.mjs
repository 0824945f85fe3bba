// Runs the cases of one subject on real Node.js, and prints their results.

import { fork } from 'node:child_process'
import { once } from 'node:events'
import { runCases } from './run-cases.mjs'

const [subject, kind] = process.argv.slice(2)
const children = []
const results = await runCases({ subject, kind }, startPeer)
for (const child of children) child.kill('SIGKILL')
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
