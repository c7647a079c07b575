import { z } from 'zod'

export const line = (max: number): z.ZodString => z.string().trim().min(1).max(max)

export const project = line(500).optional().describe('URL of the git remote of the project.')
