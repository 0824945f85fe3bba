import type { BackupChoice } from '@quorate/cluster/client/backup'
import { BackupWriteError, writeBackupFile } from '@quorate/cluster/recovery/backup-files'
import { StaleBackupError } from '@quorate/cluster/recovery/backup-replacement'
import { backupOfStopped } from '@quorate/cluster/service/stopped-nodes'
import { type BackupHead, BackupSummary } from '@quorate/cluster/storage/backup-summary'
import type { Job } from '@quorate/jobs/job'
import { plainReason } from '@quorate/primitives/error-text'
import { formatInteger, pluralize } from '@quorate/primitives/quantity'
import { oneLine, UsageError } from '@quorate/primitives/usage-error'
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
      else await withClient(flags, (client) => save(client.backupFile(reportChoice), path, flags))
    })
  addConnectionFlags(command, [
    'quorate backup store.backup',
    'quorate backup store.backup --from /var/lib/quorate',
  ])
}

function reportChoice({ endpoint, skipped }: BackupChoice): void {
  for (const one of skipped) {
    process.stderr.write(
      `quorate: warning: skipped ${one.endpoint}, which may have later writes: ${oneLine(one.error)}\n`,
    )
  }
  process.stderr.write(`quorate: taking the copy of ${endpoint}, the most recent one found\n`)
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
  const summary = new BackupSummary()
  const size = () => `${bytes.toLocaleString('en-US')} bytes`
  async function* withSize(job: Job) {
    for await (const chunk of chunks) {
      summary.add(chunk)
      bytes += chunk.length
      job.progress(size)
      yield chunk
    }
  }
  const options = { isChosenCopy: flags.from !== undefined }
  const { kept } = await withProgress((job) => writeBackupFile(path, withSize(job), options)).catch(
    (error: unknown) => {
      if (error instanceof StaleBackupError) throw new UsageError(error.message)
      if (!(error instanceof BackupWriteError)) throw error
      throw new UsageError(`cannot write '${path}': ${plainReason(error.cause)}`)
    },
  )
  const { keys } = summary
  const { isLocal, revision } = summary.head as BackupHead
  if (kept) process.stderr.write(`quorate: warning: ${kept.warning}\n`)
  if (isLocal) {
    process.stderr.write(
      "quorate: this is one node's copy, which no quorum has confirmed: it may lack the latest writes\n",
    )
  }
  print(
    flags,
    {
      file: path,
      bytes,
      isLocal,
      keys,
      revision,
      keptFile: kept?.file,
      keptRevision: kept?.revision,
    },
    `saved ${size()} in ${path}: ${pluralize(keys, 'key')}, up to revision ${formatInteger(revision)}`,
  )
  return true
}
