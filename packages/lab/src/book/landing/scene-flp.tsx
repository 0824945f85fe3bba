import { flpGame } from '../games/paxos/flp.ts'
import { FlpPicture } from '../games/paxos/flp-picture.tsx'
import { gameFigure } from '../kit/game-figure.tsx'
import { payees } from './payees.ts'

export const sceneFlp = gameFigure(flpGame(payees, 'round'), { Picture: FlpPicture })
