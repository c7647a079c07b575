@echo off
rem Runs the built program with the Node.js of the PATH.
node "%~dp0..\dist\main.js" %*
