import { parseArgs } from 'node:util'
import { nodeUsage, parseNodeOptions } from '@quorate/cluster/config/node-options'
import { runNode } from '@quorate/cluster/node/run-node'
import { protocolNamed } from '@quorate/protocols'
import { protocolFile } from '@quorate/protocols/define-protocol'
import type { Command } from 'commander'
import { checkNeeds, parameterFlags, servedProtocol } from '../service/cluster-flags.ts'
import { checkListenSecurity } from '../service/exposure.ts'

export function addNode(program: Command): void {
  program
    .command('node')
    .usage(nodeUsage)
    .argument('[flags...]')
    .option(
      '--insecure',
      'allow remote access without TLS and authentication, and authentication without TLS',
    )
    .allowUnknownOption()
    .addHelpText(
      'after',
      `
The node prints 'ready' once it has started, and logs to stderr. Its client port
speaks etcd's API and HTTP. On SIGTERM it transfers leadership and stops. To
listen on an address that other machines can reach, the node needs either TLS
and authentication, or --insecure. A node with authentication needs TLS or
--insecure on any address, because a peer receives all data.

With --no-client-tls, only the peers use TLS. With --allow-plaintext-peers, the
node also accepts peers without TLS until authentication is enabled.

The nodes of a new cluster need the same --nodes, in the same order. After that,
the directory says which member a node is, --id selects its own address, and the
other addresses say where to look for its peers. A new member starts with
--join, and may give --listen in place of --id and --nodes.

All nodes of a chain need the same --clock-origin-seconds. This is the time, in
seconds since 1970, at which their clocks read 0.

Examples:
  quorate node --protocol raft --id 0 --client-port 7200 --data data/0 \\
    --nodes 127.0.0.1:7100,127.0.0.1:7101,127.0.0.1:7102
  quorate node --protocol ./fixed-leader.ts --id 0 --client-port 7200 \\
    --data data/0 --nodes 127.0.0.1:7100,127.0.0.1:7101,127.0.0.1:7102`,
    )
    .action(async (given: readonly string[], { insecure }: { insecure?: boolean }) => {
      const flags = await withLoadedProtocol(insecure ? [...given, '--insecure'] : given)
      if (!insecure) checkListenSecurity(parseNodeOptions(flags))
      await runNode(flags)
    })
}

/** Loads and checks a user's protocol or a chain. A node itself takes only the name of a loaded protocol. */
async function withLoadedProtocol(given: readonly string[]): Promise<readonly string[]> {
  const { values } = parseArgs({
    args: [...given],
    options: {
      protocol: { type: 'string' },
      nodes: { type: 'string' },
      param: { type: 'string', multiple: true },
    },
    strict: false,
  })
  const name = String(values.protocol)
  if (protocolFile(name) === undefined && protocolNamed(name)?.shape !== 'chain') return given
  const loaded = await servedProtocol(name)
  const nodes = String(values.nodes).split(',').length
  const parameters = parameterFlags(loaded, nodes, (values.param ?? []).map(String))
  const flags = [...given, '--protocol', loaded.protocol.name, ...parameters]
  await checkNeeds(loaded, parseNodeOptions(flags))
  return flags
}
