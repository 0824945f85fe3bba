/** A process that compiles one file for a node of `quorate test`. */
import { writeBuild } from './program-builds.ts'

const [folder = '', request = ''] = process.argv.slice(2)
writeBuild(folder, JSON.parse(request))
