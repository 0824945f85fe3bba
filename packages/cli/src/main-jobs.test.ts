import { quorateIn } from './testing/command.ts'
import { testFirstJobs } from './testing/main-jobs.ts'

testFirstJobs(quorateIn)
