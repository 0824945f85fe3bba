/** Linux reports times in hundredths of a second. */
const ticksPerSecond = 100

/** Parses the `stat` file of a process or a thread in /proc. The field numbers are those of proc_pid_stat(5). */
export function parseProcStat(text: string) {
  // Field 2 is the program's name in parentheses, which may itself contain spaces and parentheses.
  const fields = text.slice(text.lastIndexOf(')') + 2).split(' ')
  const field = (number: number) => Number(fields[number - 3])
  return {
    state: fields[0],
    parentPid: field(4),
    processorSeconds: (field(14) + field(15)) / ticksPerSecond,
    /** The processor time of the children that the process has waited for. */
    childrenSeconds: (field(16) + field(17)) / ticksPerSecond,
    /** When the process started, in clock ticks since the boot. */
    startTicks: field(22),
  }
}
