import { writeFileSync } from 'node:fs'
import { isIP } from 'node:net'
import { fillEmptyFolder } from '@quorate/cluster/service/empty-folder'
import { writeSecretFile } from '@quorate/operating-system/secret-file'
import { shellWord } from '@quorate/primitives/shell-word'
import { UsageError } from '@quorate/primitives/usage-error'
import type { Command } from 'commander'
import { withNpx } from '../output/with-npx.ts'
import { collect, integerFlag } from '../run/run-flags.ts'
import { type CertificateFile, certificateFiles } from '../service/certificate-files.ts'

interface CertificatesFlags {
  readonly host?: readonly string[]
  readonly days: number
  readonly json?: boolean
}

export function addCertificates(program: Command): void {
  program
    .command('certificates')
    .argument('<folder>', 'a new or empty folder')
    .option('--host <name>', 'add a host name or IP address of a node (repeatable)', collect)
    .option('--days <n>', 'validity in days', integerFlag('days', 1, 3650), 365)
    .option('--json', 'print the result as JSON')
    .addHelpText(
      'after',
      `
The nodes' certificate is always valid for localhost, 127.0.0.1 and ::1.

Examples:
  quorate certificates tls
  quorate certificates tls --host 10.0.0.1 --host '*.quorate.default.svc'`,
    )
    .action(certificates)
}

async function certificates(folder: string, flags: CertificatesFlags): Promise<void> {
  const given = (flags.host ?? []).flatMap((list) => list.split(',')).map(checkedHost)
  const hosts = [...new Set(['localhost', '127.0.0.1', '::1', ...given])]
  const files = certificateFiles(folder)
  await fillEmptyFolder(folder, async () => {
    const { developmentCertificates } = await import('../service/certificates.ts')
    for (const [file, pem] of Object.entries(await developmentCertificates(hosts, flags.days))) {
      const path = files[file as CertificateFile]
      if (file.endsWith('Key')) writeSecretFile(path, pem, 'wx')
      else writeFileSync(path, pem, { mode: 0o644, flag: 'wx' })
    }
  })
  process.stdout.write(
    flags.json
      ? `${JSON.stringify({ files, hosts, days: flags.days })}\n`
      : `authority  ${files.ca}
nodes      ${files.node}, ${files.nodeKey}: for ${hosts.join(', ')}
clients    ${files.client}, ${files.clientKey}

They are valid for ${flags.days} days. Use them: ${withNpx(`quorate up --certificates ${shellWord(folder)}`)}
`,
  )
}

function checkedHost(text: string): string {
  const host = text.trim().toLowerCase()
  if (isIP(host) || /^(\*\.)?[\w-]{1,63}(\.[\w-]{1,63})*$/.test(host)) return host
  throw new UsageError(
    `--host is '${text}': it must be a host name or an IP address, without a port`,
  )
}
