import { Job } from '@quorate/jobs/job'

const secondsBetweenLines = 30

/** Unless stderr is a terminal: the same job, with an occasional plain line of progress. Without it, a long search is silent in a CI log. */
export function withLoggedProgress(
  job: Job,
  print: (line: string) => void,
  firstLineSeconds = 2,
): Job {
  if (process.stderr.isTTY) return job
  let dueSeconds = firstLineSeconds
  const onProgress = (line: string) => {
    const seconds = job.wallSeconds
    if (seconds < dueSeconds) return
    dueSeconds = seconds + secondsBetweenLines
    print(`after ${Math.floor(seconds)} s: ${line}`)
  }
  return new Job({ signal: job.signal, onNotice: job.notify, onProgress })
}
