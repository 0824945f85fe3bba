import { spawnSync } from 'node:child_process'
import { longTimeoutFlags } from '../../testing/etcd-members.ts'
import { runInShell } from '../../testing/page-shell.ts'

export const lacksPrograms = ['etcdctl', 'curl'].some(
  (program) => spawnSync(program, ['--help']).error,
)

/** Runs a script on a free port, with long timeouts. */
export async function outputOf(script: string): Promise<string> {
  const longTimeouts = `etcdctl() { command etcdctl ${longTimeoutFlags.join(' ')} "$@"; }\n`
  return (await runInShell(longTimeouts + script.replaceAll(':2379', ':$QUORATE_PORT'))).join('\n')
}
