import { readBackupHeader } from '@quorate/cluster'
import { BackupWriteError, writeBackupFile } from '@quorate/cluster/recovery/backup-files'
import { plainReason } from '@quorate/engines/input/text-file'
import type { Job } from '@quorate/engines/job'
import { backupOfStopped } from '@quorate/engines/service/stopped-nodes'
import { UsageError } from '@quorate/engines/usage-error'
import type { Command } from 'commander'
import { withProgress } from '../process/terminal-job.ts'
import { loadProtocolOfData, protocolOfDataFlag } from '../service/cluster-flags.ts'
import {
  addConnectionFlags,
  type ConnectionFlags,
  print,
  withClient,
} from '../service/connection.ts'

interface BackupFlags extends ConnectionFlags {
  readonly from?: string
  readonly protocol?: string
}

export function addBackup(program: Command): void {
  const command = program
    .command('backup')
    .argument('<file>', 'the backup file to write')
    .option(
      '--from <directory>',
      "read a stopped node's data directory, or the data folder of quorate up",
    )
    .option(...protocolOfDataFlag)
    .action(async (path: string, flags: BackupFlags) => {
      if (flags.from !== undefined) await loadProtocolOfData([flags.from], flags.protocol)
      else if (flags.protocol !== undefined) throw new UsageError('--protocol needs --from')
      if (flags.from !== undefined) await save(chunksOfStopped(flags.from), path, flags)
      else await withClient(flags, (client) => save(client.backupFile(), path, flags))
    })
  addConnectionFlags(command, [
    'quorate backup store.backup',
    'quorate backup store.backup --from /var/lib/quorate',
  ])
}

/** Reads the directory only once the file is open, so that a wrong path fails before that work. */
async function* chunksOfStopped(directory: string): AsyncGenerator<Uint8Array, void> {
  const { chunks, warnings } = await backupOfStopped(directory)
  for (const warning of warnings) process.stderr.write(`quorate: warning: ${warning}\n`)
  yield* chunks
}

async function save(
  chunks: AsyncIterable<Uint8Array>,
  path: string,
  flags: BackupFlags,
): Promise<boolean> {
  let bytes = 0
  let isLocal = false
  const size = () => `${bytes.toLocaleString('en-US')} bytes`
  async function* withSize(job: Job) {
    for await (const chunk of chunks) {
      if (bytes === 0) isLocal = readBackupHeader(chunk).info.isLocal
      bytes += chunk.length
      job.progress(size)
      yield chunk
    }
  }
  try {
    await withProgress((job) => writeBackupFile(path, withSize(job)))
  } catch (error) {
    if (!(error instanceof BackupWriteError)) throw error
    throw new UsageError(`cannot write '${path}': ${plainReason(error.cause)}`)
  }
  if (isLocal) {
    process.stderr.write(
      "quorate: this is one node's copy, which no quorum has confirmed: it may lack the latest writes\n",
    )
  }
  print(flags, { file: path, bytes, isLocal }, `saved ${size()} in ${path}`)
  return true
}
