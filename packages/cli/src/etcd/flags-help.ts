import { wrapped } from '@quorate/reports/output/text-layout'
import { etcdFlags, retiredFlag, type Support } from './flag-table.ts'

const width = 80

/** Lists every flag by what Quorate does with it. */
export function flagsHelp(): string {
  return [
    'Honoured:',
    groupsOf('honoured'),
    '\nAccepted without effect:',
    groupsOf('ignored'),
    '\nRefused:',
    groupsOf('refused'),
    '\nThe prefix experimental- in the name of a flag is ignored.',
    'Of the feature gates, only InitialCorruptCheck and CompactHashCheck have an',
    'effect. The initial and the periodic corruption check are on by default.',
    'A TLS setting is refused if no URL that it applies to begins with https.',
    '--insecure is not a flag of etcd. It allows authentication without peer TLS,',
    'although anybody who reaches a peer URL can then get all data.',
  ].join('\n')
}

function groupsOf(kind: Support['kind']): string {
  const groups = new Map<string, string[]>()
  for (const [flag, support] of etcdFlags) {
    if (support.kind !== kind || flag === retiredFlag) continue
    const note = noteOf(support)
    groups.set(note, [...(groups.get(note) ?? []), labelOf(flag, support)])
  }
  return [...groups]
    .flatMap(([note, flags]) => [...indented('  ', flags.join(' ')), ...indented('      ', note)])
    .join('\n')
}

function noteOf(support: Support): string {
  if (support.kind === 'honoured') return ''
  if (support.kind === 'ignored') return support.reason
  return support.remedy
}

/** A refused flag may have one value that asks for what Quorate does anyway. */
function labelOf(flag: string, support: Support): string {
  const accepted = support.kind === 'refused' && support.accepted.find(Boolean)
  return accepted ? `--${flag} (unless set to ${accepted})` : `--${flag}`
}

function indented(indent: string, text: string): string[] {
  return text === '' ? [] : wrapped(text, width - indent.length).map((line) => indent + line)
}
