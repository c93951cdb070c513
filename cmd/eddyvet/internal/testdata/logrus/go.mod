module github.com/sirupsen/logrus

go 1.27.0
