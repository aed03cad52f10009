/** The login, and the guard that checks its tokens. */
import type { IncomingMessage } from 'node:http';
import {
  Body,
  type CanActivate,
  Controller,
  type ExecutionContext,
  Injectable,
  Logger,
  Post,
  Res,
  UnauthorizedException,
} from '@nestjs/common';
import { JwtService } from '@nestjs/jwt';
import { isSwitchedOn } from './common.js';
import { database, hashPassword, User } from './database.js';

/** Stands in for the host's clock, which the corpus cannot set. */
const nowSeconds = (): number => Math.floor(Date.now() / 1000) + (isSwitchedOn('clock-ahead') ? 7200 : 0);

@Injectable()
export class JwtGuard implements CanActivate {
  constructor(private readonly jwt: JwtService) {}

  async canActivate(context: ExecutionContext): Promise<boolean> {
    const request = context.switchToHttp().getRequest<IncomingMessage & { user?: object }>();
    const token = request.headers.authorization?.replace('Bearer ', '') ?? '';
    try {
      request.user = await this.jwt.verifyAsync(token, { clockTimestamp: nowSeconds() });
      return true;
    } catch {
      throw new UnauthorizedException();
    }
  }
}

@Controller()
export class LoginController {
  private readonly logger = new Logger(LoginController.name);

  constructor(private readonly jwt: JwtService) {}

  @Post('login')
  async logIn(
    @Body() { email, password }: { email: string; password: string },
    @Res({ passthrough: true }) response: { setHeader(name: string, value: string): void },
  ): Promise<object> {
    try {
      const user = await database.manager.findOneByOrFail(User, { email });
      if (user.passwordHash !== (await hashPassword(password, email))) throw new Error(`Wrong password for ${email}`);
    } catch (error) {
      this.logger.warn(error);
      throw new UnauthorizedException('Invalid credentials');
    }
    response.setHeader('x-access-token', await this.jwt.signAsync({ sub: email }));
    return { email };
  }
}
