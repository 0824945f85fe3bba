import { nodeUsage, parseNodeOptions } from '@quorate/cluster'
import { runNode } from '@quorate/cluster/run-node'
import type { Command } from 'commander'
import { checkListenSecurity, insecureFlag } from '../service/exposure.ts'

export function addNode(program: Command): void {
  program
    .command('node')
    .usage(nodeUsage)
    .argument('[flags...]')
    .option(...insecureFlag)
    .allowUnknownOption()
    .addHelpText(
      'after',
      `
The node prints 'ready' once it has started, and logs to stderr. Its client port
speaks etcd's API, HTTP and a line protocol. On SIGTERM it transfers leadership
and stops. An address that other machines can reach needs TLS and
authentication, or --insecure.

A new member starts with --join, and may give --listen in place of --id and
--nodes.

Examples:
  quorate node --protocol raft --id 0 --client-port 7200 --data data/0 \\
    --nodes 127.0.0.1:7100,127.0.0.1:7101,127.0.0.1:7102`,
    )
    .action(async (flags: readonly string[], { insecure }: { insecure?: boolean }) => {
      if (!insecure) checkListenSecurity(parseNodeOptions(flags))
      await runNode(flags)
    })
}
