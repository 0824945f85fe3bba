import type { Client } from '@quorate/cluster'
import type { Command } from 'commander'
import { OutputFile } from '../output/output-file.ts'
import { ProgressLine } from '../output/progress-line.ts'
import { backupOf } from '../service/backup-file.ts'
import {
  addConnectionFlags,
  type ConnectionFlags,
  print,
  withClient,
} from '../service/connection.ts'

export function addBackup(program: Command): void {
  const command = program
    .command('backup')
    .argument('<file>', 'the backup file to write')
    .action((path: string, flags: ConnectionFlags) =>
      withClient(flags, (client) => backup(client, path, flags)),
    )
  addConnectionFlags(command, ['quorate backup store.backup'])
}

async function backup(client: Client, path: string, flags: ConnectionFlags): Promise<boolean> {
  // Only its owner may read it: it contains all values and the password hashes.
  const file = new OutputFile(path, 0o600)
  const progress = new ProgressLine()
  const pieces: Uint8Array[] = []
  let bytes = 0
  const size = () => `${bytes.toLocaleString('en-US')} bytes`
  try {
    for await (const piece of client.backup()) {
      pieces.push(piece)
      bytes += piece.length
      progress.show(size)
    }
    file.write(backupOf(pieces))
  } finally {
    progress.clear()
    file.discard()
  }
  print(flags, { file: path, bytes }, `saved ${size()} in ${path}`)
  return true
}
