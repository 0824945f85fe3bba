import { runEtcdNode } from '@quorate/cluster/node/run-node'
import { etcdVersion } from '@quorate/cluster/wire/etcd-api'
import { version } from '@quorate/user-code/version'
import type { Command } from 'commander'
import { configurationOf } from '../etcd/configuration.ts'
import { flagsHelp } from '../etcd/flags-help.ts'
import { normalised } from '../etcd/go-values.ts'
import { parseCommandLine, Settings } from '../etcd/settings.ts'

export function addEtcd(program: Command): void {
  // etcd's flags have Go's syntax, and include --version, so commander must pass them on unread.
  program.enablePositionalOptions()
  const command = program
    .command('etcd')
    .usage("[etcd's flags]")
    .argument('[flags...]')
    .allowUnknownOption()
    .passThroughOptions()
    .addHelpText(
      'after',
      () => `
It takes the flags, ETCD_ variables and --config-file of etcd 3.6, with etcd's
defaults. The executable quorate-etcd is the same command, and you can call it
through a link named etcd. To import etcd's data, use quorate restore
--data-dir.

${flagsHelp()}

Examples:
  quorate etcd --data-dir /var/lib/quorate
  quorate etcd --config-file /etc/etcd/etcd.yaml
  quorate etcd --name a --listen-peer-urls http://127.0.0.1:2380 \\
    --initial-cluster a=http://127.0.0.1:2380,b=http://127.0.0.1:2480`,
    )
    .action(async (words: readonly string[]) => {
      const flags = parseCommandLine(words)
      if (flags === 'help') return command.outputHelp()
      if (
        flags.some(({ flag, text }) => flag === 'version' && normalised('boolean', text) === 'true')
      ) {
        process.stdout.write(`etcd Version: ${etcdVersion}\nQuorate Version: ${version}\n`)
        return
      }
      const settings = new Settings(flags, process.env)
      if (process.env.NOTIFY_SOCKET)
        settings.warn('systemd is not notified when the node is ready: give its unit Type=exec')
      await runEtcdNode(configurationOf(settings))
    })
}
